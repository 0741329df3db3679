// Switches between the clusters on these machines. Each cluster serves its own dashboard and has its own login.
import { useDocument } from "../api/documents";
import type { ClusterInfo, Overview } from "../api/types";
import { address, plural } from "../ui/format";
import { Menu, MenuItem, MenuLink } from "../ui/menu";
import { Mark, type Tone } from "../ui/parts";
import { useDashboard } from "./context";
import { LoginForm } from "./login";

const TONES: Record<string, Tone> = { running: "good", degraded: "warning", unavailable: "critical", creating: "busy" };

/** The REST API of a dedicated cluster always uses TLS, and listens on the port after that of PostgreSQL. */
function dashboardOf({ members, port }: ClusterInfo): string | undefined {
  const hosts = members.flatMap(({ host, state }) => (host && state !== "absent" ? [host] : []));
  const host = hosts.find((one) => one === location.hostname) ?? hosts[0];
  return host && `https://${address(host, port + 1)}/ui`;
}

/** A dedicated cluster does not know its host cluster. Returns the dashboard on these machines that has linked here. */
function previousDashboard({ members }: Overview): URL | undefined {
  const url = document.referrer ? new URL("/ui", document.referrer) : undefined;
  const isNear = url?.hostname === location.hostname || members.some(({ host }) => host === url?.hostname);
  return isNear && url?.origin !== location.origin ? url : undefined;
}

function Clusters({ tab }: { tab: string }) {
  const { cluster, login, open, close } = useDashboard();
  const { value, error, status } = useDocument<{ clusters: ClusterInfo[] }>(login && "/v1/clusters", { login });
  if (!login)
    return (
      <MenuItem onSelect={() => open("Log in", <LoginForm onLogin={close} />)}>Log in to list the clusters</MenuItem>
    );
  if (!value) {
    const notHost = status === 409 && "This cluster hosts no dedicated clusters.";
    return (
      <button type="button" role="menuitem" tabIndex={-1} aria-disabled="true">
        {notHost || error || "Loading…"}
      </button>
    );
  }
  return (
    <>
      {value.clusters.map((one) => {
        const isCurrent = one.name === cluster.scope;
        const href = isCurrent ? "" : dashboardOf(one);
        const kind = one.source ? `follows ${one.source.name}` : one.plan ? `plan ${one.plan.name}` : "host";
        const text = (
          <>
            <Mark health={TONES[one.state] ?? "info"} />
            <span class="grow">
              <strong>{one.name}</strong>
              <small>
                {one.state} · PostgreSQL {one.version} · {plural(one.members.length, "node")} · {kind}
              </small>
            </span>
            {isCurrent && <span class="tag">current</span>}
          </>
        );
        return href === undefined ? (
          <button key={one.name} type="button" role="menuitem" tabIndex={-1} aria-disabled="true">
            {text}
          </button>
        ) : (
          <MenuLink key={one.name} href={`${href}#${tab}`}>
            {text}
          </MenuLink>
        );
      })}
    </>
  );
}

export function ClusterSwitcher({ tab }: { tab: string }) {
  const { cluster, error } = useDashboard();
  const button = (
    <>
      <Mark health={error ? "critical" : cluster.health} />
      <strong>{cluster.scope}</strong>
    </>
  );
  const previous = previousDashboard(cluster);
  return (
    <Menu label={`Switch cluster: ${cluster.scope}`} class="switcher" button={button}>
      {previous && <MenuLink href={`${previous}#${tab}`}>Back to the cluster at {previous.host}</MenuLink>}
      <Clusters tab={tab} />
    </Menu>
  );
}
