// Shows the state of the proxies, of etcd and of fencing.
import type { Health, Overview } from "./api";
import { Card, duration, Mark } from "./parts";

const PROXY_LATE_MS = 10_000;

function Route({ address, age_ms, haproxy }: Overview["proxies"][number]) {
  const [health, text]: [Health, string] =
    age_ms >= PROXY_LATE_MS
      ? ["warning", `has sent no health check for ${duration(age_ms)}`]
      : haproxy?.routes === false
        ? ["critical", "has no primary to route writes to"]
        : [
            "good",
            haproxy ? `routes writes to the primary; sessions: ${haproxy.sessions}` : "is sending health checks",
          ];
  return (
    <li>
      <Mark health={health} /> {haproxy ? `HAProxy on ${haproxy.node}` : address} {text}
    </li>
  );
}

export function Layers({ cluster }: { cluster: Overview }) {
  const guarded = cluster.members.filter(({ guard }) => guard);
  return (
    <div class="columns narrow">
      <Card title="Routing">
        <ul>
          {cluster.proxies.map((proxy) => (
            <Route key={proxy.address} {...proxy} />
          ))}
        </ul>
        <p class="quiet">
          {cluster.proxies.length > 0
            ? "These proxies send health checks to this agent."
            : "No proxy has checked this agent in the last minute."}
        </p>
      </Card>
      <Card title="etcd">
        <p>
          <Mark health={cluster.etcd_state.health} /> {cluster.etcd_state.sentence}
        </p>
        <p class="quiet">
          {(cluster.membership?.nodes.map((node) => `${node.name} ${node.etcd}`) ?? cluster.etcd).join(" · ")}
        </p>
        <p class="quiet">The leader's lease (ttl) is {cluster.ttl} s.</p>
      </Card>
      <Card title="Fencing">
        <ul>
          {guarded.map(({ name, guard, watchdog }) => (
            <li key={name}>
              <Mark health={/armed|ready/.test(`${guard} ${watchdog}`) ? "good" : "warning"} /> {name}: guard {guard}
              <span class="quiet">, watchdog {watchdog}</span>
            </li>
          ))}
        </ul>
      </Card>
    </div>
  );
}
