// What stands around the servers: proxies above them, etcd below, guards beside.
import type { Health, Overview } from "./api";
import { Card, duration, Mark } from "./parts";

const PROXY_LATE_MS = 10_000;

function Route({ address, age_ms, haproxy }: Overview["proxies"][number]) {
  const [health, text]: [Health, string] =
    age_ms >= PROXY_LATE_MS
      ? ["warning", `has not checked for ${duration(age_ms)}`]
      : haproxy?.routes === false
        ? ["critical", "has no primary to send writes to"]
        : ["good", haproxy ? `sends writes to the primary; sessions: ${haproxy.sessions}` : "checks for the primary"];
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
          {cluster.proxies.length > 0 ? "Proxies that ask this agent." : "No proxy has asked this agent for a minute."}
        </p>
      </Card>
      <Card title="etcd">
        <p>
          <Mark health={cluster.etcd_state.health} /> {cluster.etcd_state.sentence}
        </p>
        <p class="quiet">
          {(cluster.membership?.nodes.map((node) => `${node.name} ${node.etcd}`) ?? cluster.etcd).join(" · ")}
        </p>
        <p class="quiet">The leader lease lasts {cluster.ttl} s.</p>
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
