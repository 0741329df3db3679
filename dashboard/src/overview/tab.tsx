// Shows the Overview tab, and its view of all events.

import { resume, rollingRestart } from "../actions/cluster";
import { ActionForm } from "../actions/form";
import { ActiveOperations, OperationHistory } from "../actions/operation";
import { HealthNotices } from "../health/reports";
import { RegionCard } from "../region/card";
import { useTopology } from "../scale/stages";
import { useDashboard } from "../shell/context";
import { Allowed } from "../shell/roles";
import { link, type Route } from "../shell/route";
import { Menu, MenuItem } from "../ui/menu";
import { Card, Page } from "../ui/parts";
import { ConnectCard, ConnectionStrings } from "./connect";
import { AllEvents, LastChange, RecentEvents } from "./events";
import { Diagram } from "./layers";
import { PauseForm } from "./pause";
import { Internals, State } from "./state";
import { Tiles } from "./tiles";

const TOPOLOGY_POLL_MS = 5000;

function ClusterActions() {
  const { cluster, open } = useDashboard();
  return (
    <>
      <Allowed to="operator">
        <Menu label="Manage the cluster" button="Manage">
          <Allowed to="admin">
            {cluster.pause ? (
              <MenuItem onSelect={() => open("Resume", <ActionForm action={resume} />)}>
                Resume automatic failover…
              </MenuItem>
            ) : (
              <MenuItem onSelect={() => open("Pause", <PauseForm />)}>Pause for maintenance…</MenuItem>
            )}
          </Allowed>
          <MenuItem
            onSelect={() => open("Rolling restart", <ActionForm action={(now) => rollingRestart(now, false)} />)}
          >
            Restart all members…
          </MenuItem>
        </Menu>
      </Allowed>
      <Allowed to="admin">
        <button type="button" class="primary" onClick={() => open("Connect", <ConnectionStrings />)}>
          Connect
        </button>
      </Allowed>
    </>
  );
}

const LEGEND = (
  <span class="buttons key" aria-hidden="true">
    <span class="writes">writes</span>
    <span class="replication">replication</span>
  </span>
);

export function OverviewTab({ route }: { route: Route }) {
  const { error, region } = useDashboard();
  const { value: topology } = useTopology(route.view ? undefined : TOPOLOGY_POLL_MS);
  if (route.view === "events") {
    const back = (
      <a class="button" href={link("overview")}>
        Back to the overview
      </a>
    );
    return (
      <Page title="Events" actions={back}>
        <AllEvents route={route} />
        <OperationHistory title="Finished operations" />
      </Page>
    );
  }
  return (
    <Page title="Overview" actions={<ClusterActions />} stale={Boolean(error)}>
      <State topology={topology} />
      {region && <RegionCard region={region} />}
      <HealthNotices />
      <ActiveOperations />
      <Tiles />
      <Card title="Topology" actions={LEGEND}>
        <Diagram topology={topology} />
        <Internals />
      </Card>
      <div class="columns">
        <div class="page">
          <ConnectCard topology={topology} />
          <LastChange kind="switchover" />
        </div>
        <div class="page">
          <RecentEvents />
          <LastChange kind="failover" />
        </div>
      </div>
    </Page>
  );
}
