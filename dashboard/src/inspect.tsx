// Shows the logs and queries of one member. They may contain data, so they require a login.
import { useEffect, useState } from "preact/hooks";
import { type Answer, type Inspection, type Login, onMember, send } from "./api";
import { duration } from "./parts";

export function Inspect({ member, login }: { member: string; login: Login }) {
  const [answer, setAnswer] = useState<Answer>();
  const ask = () => {
    send(login, onMember(member, "/ui/inspect")).then(setAnswer);
  };
  useEffect(ask, [member, login]);
  if (!answer?.ok) return <p role="status">{answer?.text ?? "Loading…"}</p>;
  const found: Inspection = JSON.parse(answer.text);
  return (
    <>
      <button type="button" onClick={ask}>
        Refresh
      </button>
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
