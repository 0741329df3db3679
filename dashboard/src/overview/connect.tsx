// Shows where clients connect. The connection strings with passwords require a login.

import { useState } from "preact/hooks";
import type { Overview, Topology } from "../api/types";
import { Connect } from "../databases/connect";
import { useDatabases } from "../databases/tab";
import { Endpoints } from "../scale/stages";
import { useDashboard, useReadOnlyRegion } from "../shell/context";
import { Private } from "../shell/login";
import { Allowed } from "../shell/roles";
import { link } from "../shell/route";
import { Command } from "../ui/copy";
import { address } from "../ui/format";
import { Card, Pending } from "../ui/parts";

const isPooled = ({ poolers, members }: Overview) => Boolean(poolers) && members.some((one) => one.pooler_port);

/** Returns a libpq URL with all members, which finds the primary after a failover. */
function urlOf(cluster: Overview, isReadOnly: boolean): string {
  const { members } = cluster;
  const poolers = isPooled(cluster);
  const addresses = members.flatMap(({ host, port, pooler_port }) => {
    const used = poolers ? pooler_port : port;
    return host && used ? [address(host, used)] : [];
  });
  // Every pooler routes to the primary.
  const choice = poolers || isReadOnly ? "" : "target_session_attrs=read-write&";
  const query = addresses.length > 1 ? `?${choice}connect_timeout=3` : "";
  return `postgresql://USER@${addresses.join(",")}/DATABASE${query}`;
}

function DatabaseChooser() {
  const { value, error } = useDatabases();
  const [name, setName] = useState("");
  if (!value) return <Pending error={error} />;
  const ready = value.databases.filter(({ state }) => state === "ready");
  const database = ready.find((one) => one.name === name) ?? ready[0];
  if (!database)
    return (
      <p>
        The cluster has no databases for applications yet. Create one under <a href={link("databases")}>Databases</a>.
      </p>
    );
  return (
    <>
      <label>
        Database
        <select value={database.name} onChange={(event) => setName(event.currentTarget.value)}>
          {ready.map((one) => (
            <option key={one.name}>{one.name}</option>
          ))}
        </select>
      </label>
      <Connect key={database.name} database={database} />
    </>
  );
}

export function ConnectionStrings() {
  return (
    <Private reason="Connection strings contain passwords." to="admin">
      <DatabaseChooser />
    </Private>
  );
}

export function ConnectCard({ topology }: { topology?: Topology }) {
  const { cluster, open } = useDashboard();
  const isReadOnly = Boolean(useReadOnlyRegion());
  const absent = cluster.members.filter(({ host }) => !host).map(({ name }) => name);
  return (
    <Card title="Connect">
      <p>
        This URL reaches {isReadOnly ? "a read-only server of this region" : "the primary"}
        {isPooled(cluster) && " through the poolers"}
        {cluster.members.length > 1 && ", also after a failover"}:
      </p>
      <Command line={urlOf(cluster, isReadOnly)} label="Copy the URL" />
      {absent.length > 0 && <p class="quiet">The URL omits the members that are down: {absent.join(", ")}.</p>}
      {topology && <Endpoints topology={topology} />}
      <p class="quiet">
        The connection strings of a database include its login and TLS options, for psql and the common drivers.
      </p>
      <Allowed to="admin">
        <div class="buttons">
          <button type="button" onClick={() => open("Connect", <ConnectionStrings />)}>
            Show connection strings
          </button>
        </div>
      </Allowed>
    </Card>
  );
}
