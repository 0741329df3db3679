// Lists the access tokens. The agent keeps only the hashes of their secrets, and returns neither.
import type { Token } from "../api/types";
import { useDashboard } from "../shell/context";
import { link } from "../shell/route";
import { Command } from "../ui/copy";
import { Card, Mark, Pending, Time } from "../ui/parts";
import { type Column, Table } from "../ui/table";
import { useAccessList } from "./documents";

function Expiry({ expires_at }: Token) {
  const { cluster } = useDashboard();
  if (!expires_at) return <>never</>;
  return Date.parse(expires_at) > Date.parse(cluster.time) ? (
    <Time at={expires_at} />
  ) : (
    <>
      <Mark health="warning" /> expired <Time at={expires_at} />
    </>
  );
}

const COLUMNS: Column<Token>[] = [
  {
    title: "Name",
    kind: "main",
    cell: ({ name }) => (
      <strong>
        <a href={link("access", "audit", { filter: name })}>{name}</a>
      </strong>
    ),
  },
  { title: "Role", cell: ({ role }) => role },
  { title: "Expires", cell: (token) => <Expiry {...token} /> },
  { title: "Created", cell: ({ created_at }) => <Time at={created_at} /> },
  { title: "Created by", cell: ({ created_by }) => created_by },
];

export function Tokens() {
  const { refresh } = useDashboard();
  const { value: tokens, error } = useAccessList<Token>("/v1/access/tokens", "tokens");
  const actions = (
    <button type="button" onClick={refresh}>
      Refresh
    </button>
  );
  return (
    <>
      <Card title="Tokens" actions={actions}>
        {tokens ? (
          <Table
            label="Tokens"
            rows={tokens}
            columns={COLUMNS}
            keyOf={({ name }) => name}
            empty="This cluster has no tokens."
          />
        ) : (
          <Pending error={error} />
        )}
      </Card>
      <Card title="Create or revoke a token">
        <p>
          The role is <code>viewer</code>, <code>operator</code> or <code>admin</code>. This command prints the secret
          of the new token once:
        </p>
        <Command line="tamada access create NAME --role ROLE --expires 90d" />
        <p>After this command, no member accepts the token:</p>
        <Command line="tamada access revoke NAME" />
      </Card>
    </>
  );
}
