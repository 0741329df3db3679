// Starts the dashboard, reads the documents that all tabs need, and holds the login and the open dialog.
import { type ComponentChild, render } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ReadLogin, useDocument } from "./api/documents";
import type { Login } from "./api/requests";
import type { ClusterEvent, Operation, Overview } from "./api/types";
import { useRegion } from "./region/state";
import { type Dashboard, DashboardContext } from "./shell/context";
import { Layout } from "./shell/layout";
import { CredentialsForm } from "./shell/login";
import { restoreTheme } from "./shell/theme";
import { WitnessLinks } from "./shell/witness";
import { Dialog, Pending } from "./ui/parts";

/** The title of a hidden tab still warns about an unhealthy cluster. */
const OVERVIEW_POLL = { everyMs: 500, timeoutMs: 2000, whileHidden: true };
const OPERATIONS_POLL_MS = 2000;
const EVENTS_POLL_MS = 30_000;

type Session = Pick<Dashboard, "login" | "setLogin">;

function App() {
  const [login, setLogin] = useState<Login>();
  return (
    <ReadLogin.Provider value={login}>
      <Gate login={login} setLogin={setLogin} />
    </ReadLogin.Provider>
  );
}

function Gate(session: Session) {
  const { value: cluster, error, status } = useDocument<Overview>("/ui/overview", OVERVIEW_POLL);
  if (status === 401)
    return (
      <main class="page">
        <h1>Tamada</h1>
        <div class="card login">
          <h2>Log in to continue</h2>
          <p>This cluster shows its state only after a login.</p>
          <CredentialsForm needsPassword onLogin={session.setLogin} />
        </div>
      </main>
    );
  const problem = status
    ? `This agent cannot report the cluster's state: ${error?.replace(/\.$/, "")}.`
    : error && "The agent that serves this page is not responding. Open the dashboard on another member.";
  return cluster ? (
    <Cluster cluster={cluster} error={problem} {...session} />
  ) : (
    <main class="page">
      <h1>Tamada</h1>
      {status === 503 ? <WitnessLinks problem={problem} /> : <Pending error={problem} />}
    </main>
  );
}

function Cluster({ cluster, error, login, setLogin }: { cluster: Overview; error?: string } & Session) {
  const [dialog, setDialog] = useState<{ title: string; content: ComponentChild }>();
  const [actions, setActions] = useState(0);
  const version = `${cluster.last_event}.${actions}`;
  const events = useDocument<ClusterEvent[]>("/events?after=0", { everyMs: EVENTS_POLL_MS, version });
  const operations = useDocument<{ operations: Operation[] }>("/v1/operations", {
    everyMs: OPERATIONS_POLL_MS,
    version,
  });
  const region = useRegion(version);
  const close = () => setDialog(undefined);
  useEffect(() => {
    addEventListener("hashchange", close);
    return () => removeEventListener("hashchange", close);
  }, []);
  const shared: Dashboard = {
    cluster,
    error,
    events: events.value ?? [],
    operations: operations.value?.operations ?? [],
    region,
    login,
    setLogin,
    version,
    refresh: () => setActions((count) => count + 1),
    open: (title, content) => setDialog({ title, content }),
    close,
  };
  return (
    <DashboardContext.Provider value={shared}>
      <Layout />
      {dialog && (
        <Dialog key={dialog.title} title={dialog.title} onClose={close}>
          {dialog.content}
        </Dialog>
      )}
    </DashboardContext.Provider>
  );
}

restoreTheme();
render(<App />, document.getElementById("app") as HTMLElement);
