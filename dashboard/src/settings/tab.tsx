// Shows the Settings tab: the dynamic configuration as a form or as JSON, and its history.

import { rollingRestart } from "../actions/cluster";
import { ActionForm } from "../actions/form";
import { ActiveOperations } from "../actions/operation";
import { useDocument } from "../api/documents";
import type { Config, ConfigChangeList } from "../api/types";
import { useDashboard } from "../shell/context";
import { Private } from "../shell/login";
import { Allowed, useMay } from "../shell/roles";
import { link, type Route } from "../shell/route";
import { Card, Notice, Page, Pending, Time, Views } from "../ui/parts";
import { SettingsForm } from "./form";
import { JsonEditor } from "./json";
import { Changes } from "./review";

const POLL_MS = 5000;
const VIEWS = { "": "Form", json: "JSON", history: "History" };

function History() {
  const { login, version } = useDashboard();
  const { value, error } = useDocument<ConfigChangeList>("/v1/config/history", { login, version });
  if (!value) return <Pending error={error} />;
  return (
    <Card title="History">
      {value.changes.length === 0 && <p class="empty">The configuration has not been changed yet.</p>}
      <ol class="list">
        {value.changes.map(({ time, actor, via, settings }, index) => (
          <li key={index}>
            <p>
              <strong>
                <Time at={time} />
              </strong>{" "}
              <small>{[actor && `by ${actor}`, via && `with ${via}`].filter(Boolean).join(", ")}</small>
            </p>
            <Changes changes={settings} />
          </li>
        ))}
      </ol>
    </Card>
  );
}

function PendingRestarts() {
  const { cluster, open } = useDashboard();
  const names = cluster.members.filter((member) => member.pending_restart).map(({ name }) => name);
  if (names.length === 0) return null;
  const restart = () => open("Rolling restart", <ActionForm action={(now) => rollingRestart(now, true)} />);
  return (
    <Notice health="warning">
      <div class="row">
        A changed parameter takes effect only after a restart of {names.join(", ")}.
        <Allowed to="operator">
          <button type="button" onClick={restart}>
            Restart one at a time…
          </button>
        </Allowed>
      </div>
    </Notice>
  );
}

export function SettingsTab({ route }: { route: Route }) {
  const { version, region } = useDashboard();
  const mayEdit = useMay("admin");
  const { value: config, error } = useDocument<Config>("/config", { everyMs: POLL_MS, version });
  return (
    <Page title="Settings" actions={<Views route={route} views={VIEWS} href={(view) => link("settings", view)} />}>
      <PendingRestarts />
      <ActiveOperations kinds={/^rolling-restart$/} />
      {route.view === "history" ? (
        <Private reason="The history names the users who have changed the configuration.">
          <History />
        </Private>
      ) : (
        <>
          {(error || !config) && <Pending error={error} />}
          {region?.role === "standby" && (
            <Notice health="info">
              Change the settings of PostgreSQL, backups, databases, pooling and tuning in the primary region{" "}
              {region.other}, which overwrites them here.
            </Notice>
          )}
          {!mayEdit && <p class="quiet">Only the role admin can change the settings.</p>}
          {config &&
            (route.view === "json" ? <JsonEditor config={config} /> : <SettingsForm route={route} config={config} />)}
        </>
      )}
    </Page>
  );
}
