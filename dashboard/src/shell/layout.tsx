// Lays out the header, the navigation and the selected tab.

import type { FunctionComponent } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { AccessTab } from "../access/tab";
import { isActive, titleOf } from "../actions/operation";
import type { Overview } from "../api/types";
import { BackupsTab } from "../backups/tab";
import { DatabasesTab } from "../databases/tab";
import { HealthTab } from "../health/tab";
import { MetricsTab } from "../metrics/tab";
import { OverviewTab } from "../overview/tab";
import { QueriesTab } from "../queries/tab";
import { REGION_ROLES, summarizeRegion } from "../region/state";
import { ScaleTab } from "../scale/tab";
import { SettingsTab } from "../settings/tab";
import { sentence } from "../ui/format";
import { Icon, type IconName } from "../ui/icons";
import { Mark, Notice } from "../ui/parts";
import { useDashboard } from "./context";
import { LoginForm } from "./login";
import { useMay } from "./roles";
import { link, type Route, useRoute } from "./route";
import { ClusterSwitcher } from "./switcher";
import { ThemeMenu } from "./theme";

type Tab = [name: IconName, content: FunctionComponent<{ route: Route }>];

const OVERVIEW: Tab = ["overview", OverviewTab];
const TABS: Tab[] = [
  OVERVIEW,
  ["metrics", MetricsTab],
  ["health", HealthTab],
  ["queries", QueriesTab],
  ["databases", DatabasesTab],
  ["backups", BackupsTab],
  ["scale", ScaleTab],
  ["settings", SettingsTab],
  ["access", AccessTab],
];

/** A single server always has a warning, because no member can take over. Only the overview shows that warning. */
function isHealthySingleServer({ health, members, pause }: Overview): boolean {
  return health === "warning" && members.length === 1 && !pause;
}

export function Layout() {
  const { cluster, error, operations, region, login, setLogin, open, close } = useDashboard();
  const route = useRoute();
  const [tab, Content] = TABS.find(([name]) => name === route.tab) ?? OVERVIEW;
  const main = useRef<HTMLElement>(null);
  const isHealthy = !error && (cluster.health === "good" || isHealthySingleServer(cluster));
  const running = operations.find(isActive);
  const isOffered: Record<string, boolean> = { queries: useMay("operator"), access: useMay("admin") };

  const summary = region && summarizeRegion(region);
  const regionWarning = summary?.health === "warning" && summary.sentence;
  const isOverview = tab === "overview" && !route.view;

  // The clusters of both regions have the same name.
  const place = region ? `${cluster.scope} (${region.name})` : cluster.scope;
  const title = `${isHealthy && !regionWarning ? "" : "⚠ "}${place} · ${sentence(tab, "")} · Tamada`;
  // The title changes together with the page. An ordinary effect would run one frame later.
  useLayoutEffect(() => {
    document.title = title;
  }, [title]);
  useEffect(() => {
    document.querySelector(".tabs [aria-current=page]")?.scrollIntoView({ block: "nearest", inline: "center" });
    scrollTo(0, 0);
  }, [tab, route.view]);

  return (
    <div class="shell">
      <header>
        <button type="button" class="skip" onClick={() => main.current?.focus()}>
          Skip to the content
        </button>
        <a class="brand" href={link("overview")} aria-label="Tamada">
          <Icon name="databases" />
          <span>Tamada</span>
        </a>
        <ClusterSwitcher tab={tab} />
        {region && <span class="tag region">{`Region ${region.name}: ${REGION_ROLES[region.role]}`}</span>}
        <div class="buttons end grow">
          {running && (
            <a class="running" href={link("overview")}>
              <Mark health="busy" /> {titleOf(running)}
            </a>
          )}
          {login?.role && <span class="quiet account">{`${login.name} (${login.role})`}</span>}
          <ThemeMenu />
          <button type="button" onClick={() => (login ? setLogin() : open("Log in", <LoginForm onLogin={close} />))}>
            {login ? "Log out" : "Log in"}
          </button>
        </div>
      </header>
      <nav class="tabs" aria-label="Tabs">
        {TABS.filter(([name]) => isOffered[name] ?? true).map(([name]) => (
          <a key={name} href={link(name)} aria-current={name === tab && "page"}>
            <Icon name={name} />
            {sentence(name, "")}
          </a>
        ))}
        <small>
          Tamada {cluster.tamada.version} on {cluster.tamada.member}
        </small>
      </nav>
      <main ref={main} tabIndex={-1}>
        {!isHealthy && !isOverview && (
          <Notice health={error ? "critical" : cluster.health}>{error ?? cluster.sentence}</Notice>
        )}
        {regionWarning && !isOverview && (
          <Notice health="warning">
            {regionWarning} <a href={link("overview")}>Show the details</a>
          </Notice>
        )}
        <Content route={route} />
      </main>
    </div>
  );
}
