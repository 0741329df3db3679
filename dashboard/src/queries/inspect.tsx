// Shows the logs and queries from /ui/inspect, which also works with an older release and without a password.
import { useEffect, useState } from "preact/hooks";
import { type Answer, onMember, send } from "../api/requests";
import type { Inspection } from "../api/types";
import { useDashboard } from "../shell/context";
import { duration } from "../ui/format";

export function Inspect({ member, reason }: { member: string; reason?: string }) {
  const { login } = useDashboard();
  const [answer, setAnswer] = useState<Answer>();
  const ask = () => {
    if (login) send(login, onMember(member, "/ui/inspect")).then(setAnswer);
  };
  useEffect(ask, [member, login]);
  if (!answer?.ok) return <p role="status">{answer?.text ?? "Loading…"}</p>;
  const found: Inspection = JSON.parse(answer.text);
  return (
    <>
      <div class="row">
        <p class="grow">Only an excerpt is available. {reason}</p>
        <button type="button" onClick={ask}>
          Refresh
        </button>
      </div>
      {found.error && <p role="alert">{found.error}</p>}
      <Lines
        title="Longest transactions"
        none="No transaction is open."
        lines={found.longest?.map(
          (one) => `${duration(one.ms)}, ${one.state}, pid ${one.pid}, ${one.user}@${one.database}: ${one.query}`,
        )}
      />
      <Lines
        title="Most time-consuming queries"
        none="This list requires the extension pg_stat_statements in the database that the agent connects to."
        lines={found.heaviest?.map((one) => `${duration(one.ms)} in ${one.calls} calls: ${one.query}`)}
      />
      <Lines title="PostgreSQL log" none="The log is empty." lines={found.server_log} />
      <Lines title="Agent log" none="The log is empty." lines={found.agent_log} />
    </>
  );
}

function Lines({ title, lines, none }: { title: string; lines?: string[]; none: string }) {
  return (
    <>
      <h3>{title}</h3>
      {lines?.length ? <pre>{lines.join("\n")}</pre> : <p class="quiet">{none}</p>}
    </>
  );
}
