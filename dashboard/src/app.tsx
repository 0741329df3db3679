// Lays out the page and opens its dialogs.
import { render } from "preact";
import { useEffect, useState } from "preact/hooks";
import { MEMBER_ACTIONS, resume } from "./actions";
import { type ClusterEvent, type Config, type Login, type Overview, useDocument } from "./api";
import { Backups } from "./backups";
import { ConfigForm, Settings } from "./config";
import { Databases } from "./databases";
import { ActionForm, LoginForm, LoginPrompt, PauseForm } from "./forms";
import { Chart, Events, LastChange } from "./history";
import { Inspect } from "./inspect";
import { Layers } from "./layers";
import { type MemberChoice, Members } from "./members";
import { Card, Dialog, duration, Mark, Time } from "./parts";
import { Poolers } from "./poolers";

const FAST_POLL_MS = 500;
const SLOW_POLL_MS = 30_000;

const VIEWS = ["Cluster", "Databases", "Backups"] as const;

type Choice =
  | { what: "Log in" | "Pause" | "Resume" | "Edit configuration"; member?: undefined }
  | { what: MemberChoice; member: string };

/** The fragment of the address selects the view, so that a view can be bookmarked. */
function useFragment(): string {
  const [fragment, setFragment] = useState(location.hash);
  useEffect(() => {
    const update = () => setFragment(location.hash);
    addEventListener("hashchange", update);
    return () => removeEventListener("hashchange", update);
  }, []);
  return fragment;
}

function App() {
  const { value: cluster, error } = useDocument<Overview>("/ui/overview", FAST_POLL_MS);
  const title = cluster ? `${error || cluster.health !== "good" ? "⚠ " : ""}${cluster.scope} · Tamada` : "Tamada";
  useEffect(() => {
    document.title = title;
  }, [title]);
  return cluster ? (
    <Cluster cluster={cluster} error={error} />
  ) : (
    <main>
      <h1>Tamada</h1>
      <p role="status">{error ?? "Loading…"}</p>
    </main>
  );
}

function Cluster({ cluster, error }: { cluster: Overview; error?: string }) {
  const events = useDocument<ClusterEvent[]>("/events?after=0", SLOW_POLL_MS, cluster.last_event).value ?? [];
  const config = useDocument<Config>("/config", SLOW_POLL_MS, cluster.last_event).value ?? {};
  const [login, setLogin] = useState<Login>();
  const [choice, setChoice] = useState<Choice>();
  const fragment = useFragment();
  const view = VIEWS.find((name) => fragment === `#${name.toLowerCase()}`) ?? "Cluster";
  const close = () => setChoice(undefined);
  const pauseOrResume = cluster.pause ? "Resume" : "Pause";

  const loginForm = <LoginForm needsPassword={cluster.needs_password} onLogin={setLogin} />;

  function form({ what, member: name }: Choice) {
    const member = cluster.members.find((one) => one.name === name);
    switch (what) {
      case "Log in":
        return (
          <LoginForm
            needsPassword={cluster.needs_password}
            onLogin={(who) => {
              setLogin(who);
              close();
            }}
          />
        );
      case "Pause":
        return <PauseForm cluster={cluster} login={login} />;
      case "Resume":
        return <ActionForm action={resume(cluster)} login={login} />;
      case "Edit configuration":
        return <ConfigForm cluster={cluster} config={config} login={login} />;
      case "Logs and queries":
        return login ? <Inspect member={name} login={login} /> : loginForm;
      default:
        return member ? (
          <ActionForm action={MEMBER_ACTIONS[what](cluster, member, events)} login={login} />
        ) : (
          <p>{name} is no longer a member of the cluster.</p>
        );
    }
  }

  return (
    <>
      <header class="row">
        <h1>
          {cluster.scope} <span class="quiet">Tamada {cluster.tamada.version}</span>
        </h1>
        <nav aria-label="Views">
          {VIEWS.map((name) => (
            <a key={name} href={`#${name.toLowerCase()}`} aria-current={name === view && "page"}>
              {name}
            </a>
          ))}
        </nav>
        <div class="buttons">
          {!login && <span class="quiet">Not logged in</span>}
          <button type="button" onClick={() => setChoice({ what: pauseOrResume })}>
            {pauseOrResume}
          </button>
          <button type="button" onClick={() => (login ? setLogin(undefined) : setChoice({ what: "Log in" }))}>
            {login ? "Log out" : "Log in"}
          </button>
        </div>
      </header>
      <main class={error && "stale"}>
        {(view === "Cluster" || error || cluster.health !== "good") && <State cluster={cluster} error={error} />}
        {view === "Backups" && <Backups now={Date.parse(cluster.time)} />}
        {view === "Databases" &&
          (login ? <Databases login={login} version={cluster.last_event} /> : <Card title="Log in">{loginForm}</Card>)}
        {view === "Cluster" && (
          <>
            <Card title="Members">
              <Members cluster={cluster} onChoice={(what, member) => setChoice({ what, member })} />
            </Card>
            {cluster.poolers && <Poolers poolers={cluster.poolers} />}
            <Layers cluster={cluster} />
            <div class="columns">
              <div>
                <LastChange events={events} kind="failover" />
                <LastChange events={events} kind="switchover" />
                <Events events={events} />
              </div>
              <div>
                <Chart title="WAL per second" trend={cluster.trend} column={1} />
                <Chart title="Largest replication lag" trend={cluster.trend} column={2} />
                <Card title="Configuration">
                  <Settings config={config} />
                  <button type="button" onClick={() => setChoice({ what: "Edit configuration" })}>
                    Edit configuration
                  </button>
                </Card>
              </div>
            </div>
          </>
        )}
      </main>
      {choice && (
        <Dialog title={choice.member ? `${choice.what}: ${choice.member}` : choice.what} onClose={close}>
          <LoginPrompt.Provider value={loginForm}>{form(choice)}</LoginPrompt.Provider>
        </Dialog>
      )}
    </>
  );
}

function State({ cluster, error }: { cluster: Overview; error?: string }) {
  const health = error ? "critical" : cluster.health;
  const { pause, member } = cluster.tamada;
  return (
    <div class={`card state ${health}`}>
      <p class="sentence" role="status">
        <Mark health={health} /> {error ?? cluster.sentence}
      </p>
      {pause && (
        <p>
          Paused
          {pause.until && (
            <>
              {" "}
              until <Time at={pause.until} />
            </>
          )}
          {pause.reason && `: ${pause.reason}`}
        </p>
      )}
      {cluster.scheduled_switchover && (
        <p>
          A switchover is scheduled for <Time at={cluster.scheduled_switchover.at} />.
        </p>
      )}
      <p class="quiet">
        {cluster.since && (
          <>
            Leader since <Time at={cluster.since} /> ({duration(Date.parse(cluster.time) - Date.parse(cluster.since))})
            ·{" "}
          </>
        )}
        etcd revision {cluster.revision}, read by {member} at{" "}
        <Time at={new Date(Date.parse(cluster.time) - cluster.age_ms).toISOString()} />
      </p>
    </div>
  );
}

render(<App />, document.getElementById("app") as HTMLElement);
