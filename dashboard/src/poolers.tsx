// Shows the read-write and the read-only poolers of all members in two columns.
import type { Health, Pooler } from "./api";
import { Card, Mark } from "./parts";

function describe({ state, target, trouble, clients, waiting }: Pooler): [Health, string] {
  if (state === "unknown") return ["critical", "is not responding"];
  if (state === "off") return ["warning", "is off"];
  if (state === "failing") return ["critical", `is failing: ${trouble}`];
  if (state === "paused") return ["warning", `is paused; waiting clients: ${waiting}`];
  return [waiting ? "warning" : "good", `→ ${target}; clients: ${clients}${waiting ? `, waiting: ${waiting}` : ""}`];
}

function Pool(pooler: Pooler) {
  const [health, text] = describe(pooler);
  return (
    <li>
      <Mark health={health} /> {pooler.member} <span class="quiet">{pooler.access}</span> {text}
    </li>
  );
}

export function Poolers({ poolers }: { poolers: Pooler[] }) {
  return (
    <Card title="Pooling">
      <div class="columns">
        {["read-write", "read-only"].map((kind) => (
          <ul key={kind}>
            {poolers
              .filter(({ access }) => access === kind)
              .map((pooler) => (
                <Pool key={pooler.member} {...pooler} />
              ))}
          </ul>
        ))}
      </div>
    </Card>
  );
}
