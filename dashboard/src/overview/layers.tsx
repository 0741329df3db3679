// Draws the topology as four layers: routing, pooling, database and consensus.
import { type ComponentChildren, toChildArray } from "preact";
import type { Health, Overview, Pooler, Topology } from "../api/types";
import { useDashboard, useReadOnlyRegion } from "../shell/context";
import { link } from "../shell/route";
import { duration, plural } from "../ui/format";
import { Mark } from "../ui/parts";
import { type Edge, Edges } from "./edges";
import { MemberNode } from "./members";

type Proxy = Overview["proxies"][number];

const PROXY_LATE_MS = 10_000;

/** Every layer is ordered by name, so that a column is one machine. */
const sortedBy = <T,>(items: T[], name: (item: T) => string) =>
  [...items].sort((one, other) => (name(one) < name(other) ? -1 : 1));

function describeProxy({ age_ms, haproxy }: Proxy, isReadOnly = false): [Health, string] {
  if (age_ms >= PROXY_LATE_MS) return ["warning", `has sent no health check for ${duration(age_ms)}`];
  if (!haproxy) return ["good", "is sending health checks"];
  if (!haproxy.routes && isReadOnly) return ["info", "routes no writes, because this region is read-only"];
  if (!haproxy.routes) return ["critical", "has no primary to route writes to"];
  return ["good", `routes to the primary, ${plural(haproxy.sessions, "session")}`];
}

function describePooler({ state, target, trouble, clients = 0, waiting = 0 }: Pooler): [Health, string] {
  if (state === "unknown") return ["critical", "is not responding"];
  if (state === "off") return ["warning", "is off"];
  if (state === "failing") return ["critical", `is failing: ${trouble}`];
  if (state === "paused") return ["warning", `is paused, ${waiting} waiting`];
  return [
    waiting ? "warning" : "good",
    `→ ${target}, ${plural(clients, "client")}${waiting ? `, ${waiting} waiting` : ""}`,
  ];
}

function edgesOf({ leader, members, proxies, poolers }: Overview): Edge[] {
  const writers = poolers?.filter(({ access, state }) => access === "read-write" && state === "serving") ?? [];
  const routing = proxies.filter((proxy) => describeProxy(proxy)[0] === "good");
  const isDown = (name?: string) => members.some((one) => one.name === name && one.trouble);
  return [
    ...routing.map(({ address }): Edge => [`proxy ${address}`, `db ${leader}`, "writes", isDown(leader)]),
    ...writers.map(({ member, target }): Edge => [`pool ${member}`, `db ${target}`, "writes", isDown(target)]),
    ...members
      .filter(({ name, upstream }) => upstream && name !== leader)
      .map(
        ({ name, upstream, trouble, waiting }): Edge => [
          `db ${upstream}`,
          `db ${name}`,
          "replication",
          Boolean(trouble || waiting),
        ],
      ),
  ];
}

function Layer(props: { title: string; software: string; note?: ComponentChildren; children?: ComponentChildren }) {
  const hasNodes = toChildArray(props.children).length > 0;
  return (
    <section class="layer" aria-label={props.title}>
      <h3>
        {props.title} <small>{props.software}</small>
      </h3>
      <div>
        {hasNodes && <ul class="nodes">{props.children}</ul>}
        {props.note && <p class={hasNodes ? "note" : "note absent"}>{props.note}</p>}
      </div>
    </section>
  );
}

function Status({ status: [health, text], subject }: { status: [Health, string]; subject?: string }) {
  return (
    <p>
      <Mark health={health} /> {subject} {text}
    </p>
  );
}

/** A witness appears in no other layer, so its state is shown here. */
function EtcdNode({ name, etcd }: { name: string; etcd: string }) {
  const witness = useDashboard().cluster.witnesses?.find((one) => one.name === name);
  return (
    <li class="node">
      <h4>
        {name} <span class="tag">{etcd}</span> {witness && <span class="tag">witness</span>}
      </h4>
      {witness && (
        <>
          <Status status={[witness.state === "running" ? "good" : "critical", witness.state]} />
          <p class="quiet">
            {witness.host}
            {witness.site && ` in the site ${witness.site}`}
          </p>
        </>
      )}
    </li>
  );
}

export function Diagram({ topology }: { topology?: Topology }) {
  const { cluster } = useDashboard();
  const { proxies, poolers, members, etcd_state, membership } = cluster;
  const isReadOnly = Boolean(useReadOnlyRegion());
  const scale = <a href={link("scale")}>Open Scale</a>;
  // A proxy that has not checked this agent is known only from the topology.
  const unseen = proxies.length > 0 ? [] : (topology?.routing.nodes ?? []);
  const etcdNodes = membership?.nodes ?? cluster.etcd.map((name) => ({ name, etcd: "endpoint" }));
  const pools = poolers ? members : [];
  return (
    <Edges edges={edgesOf(cluster).filter(([, , kind]) => kind !== "writes" || !isReadOnly)}>
      <Layer
        title="Routing"
        software="HAProxy"
        note={
          proxies.length + unseen.length === 0 && (
            <span>No proxy has checked this agent in the last minute. {scale}</span>
          )
        }
      >
        {unseen.map((name) => (
          <li key={name} class="node">
            <h4>HAProxy on {name}</h4>
            <Status status={["info", "has not checked this agent yet"]} />
          </li>
        ))}
        {sortedBy(proxies, ({ haproxy, address }) => haproxy?.node ?? address).map((proxy) => (
          <li key={proxy.address} class="node" data-node={`proxy ${proxy.address}`}>
            <h4>{proxy.haproxy ? `HAProxy on ${proxy.haproxy.node}` : proxy.address}</h4>
            <Status status={describeProxy(proxy, isReadOnly)} />
          </li>
        ))}
      </Layer>
      <Layer title="Pooling" software="PgBouncer" note={!poolers && <span>Connection pooling is off. {scale}</span>}>
        {pools.map(({ name, trouble }) => (
          <li key={name} class="node" aria-label={`Pooler on ${name}`} data-node={`pool ${name}`}>
            <h4>{name}</h4>
            {!poolers?.some(({ member }) => member === name) && (
              <Status status={[trouble ? "warning" : "info", "has not reported its state"]} />
            )}
            {poolers
              ?.filter(({ member }) => member === name)
              .map((pooler) => (
                <Status key={pooler.access} subject={pooler.access} status={describePooler(pooler)} />
              ))}
          </li>
        ))}
      </Layer>
      <Layer title="Database" software="PostgreSQL">
        {members.map((member) => (
          <MemberNode key={member.name} member={member} />
        ))}
      </Layer>
      <Layer
        title="Consensus"
        software="etcd"
        note={
          <>
            <Mark health={etcd_state.health} /> {etcd_state.sentence}
          </>
        }
      >
        {sortedBy(etcdNodes, ({ name }) => name).map(({ name, etcd }) => (
          <EtcdNode key={name} name={name} etcd={etcd} />
        ))}
      </Layer>
    </Edges>
  );
}
