// Logs and queries of one member. They may quote data, so only operators get them.
import { useEffect, useState } from "preact/hooks";
import { type Answer, type Inspection, type Login, onMember, send } from "./api";
import { duration } from "./parts";

export function Inspect({ member, login }: { member: string; login: Login }) {
  const [answer, setAnswer] = useState<Answer>();
  const ask = () => {
    send(login, onMember(member, "/ui/inspect")).then(setAnswer);
  };
  useEffect(ask, [member, login]);
  if (!answer?.ok) return <p role="status">{answer?.text ?? "Asking…"}</p>;
  const found: Inspection = JSON.parse(answer.text);
  return (
    <>
      <button type="button" onClick={ask}>
        Refresh
      </button>
      {found.error && <p role="alert">{found.error}</p>}
      <Lines
        title="Longest transactions"
        none="None is open."
        lines={found.longest?.map(
          (one) => `${duration(one.ms)}, ${one.state}, pid ${one.pid}, ${one.user}@${one.database}: ${one.query}`,
        )}
      />
      <Lines
        title="Heaviest queries"
        none="They need the extension pg_stat_statements in the agent's database."
        lines={found.heaviest?.map((one) => `${duration(one.ms)} in ${one.calls} calls: ${one.query}`)}
      />
      <Lines title="Log of the server" none="It is empty." lines={found.server_log} />
      <Lines title="Log of the agent" none="It is empty." lines={found.agent_log} />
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
