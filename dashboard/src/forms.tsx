// Contains the forms of the dialogs.
import { type ComponentChildren, createContext } from "preact";
import { useContext, useRef, useState } from "preact/hooks";
import { type Action, type Condition, pause, shellLine } from "./actions";
import { type Answer, type Login, type Overview, send } from "./api";
import { Mark } from "./parts";

/** The login form that an action's dialog shows to a viewer who is not logged in. */
export const LoginPrompt = createContext<ComponentChildren>(null);

export function ActionForm({
  action,
  login,
  children,
}: {
  action: Action;
  login?: Login;
  children?: ComponentChildren;
}) {
  const [answer, setAnswer] = useState<Answer | "waiting">();
  const [typed, setTyped] = useState("");
  const loginPrompt = useContext(LoginPrompt);
  const conditions: Condition[] = [
    ...action.conditions,
    [Boolean(login), "You are logged in.", "You are not logged in."],
  ];
  const possible = conditions.every(([holds]) => holds) && typed === (action.confirmation ?? "");
  async function submit(event: Event) {
    event.preventDefault();
    if (login && possible) {
      setAnswer("waiting");
      setAnswer(await send(login, action.request));
    }
  }
  if (answer === "waiting") return <p role="status">In progress…</p>;
  if (answer?.ok)
    return (
      <p role="status">
        <Mark health="good" /> {action.request.path === "/config" ? "Done." : answer.text}
      </p>
    );
  return (
    <>
      <form onSubmit={submit}>
        {children}
        <h3>Preconditions</h3>
        <ul>
          {conditions.map(([holds, ifMet, ifNotMet]) => (
            <li key={ifMet}>
              <Mark health={holds ? "good" : "critical"} /> {holds ? ifMet : ifNotMet}
            </li>
          ))}
        </ul>
        <h3>Expected interruption</h3>
        <p>{action.interruption}</p>
        <Command line={shellLine(action.command)} />
        {action.confirmation && (
          <label>
            Type the cluster's name ({action.confirmation}) to confirm
            <input value={typed} onInput={(event) => setTyped(event.currentTarget.value)} />
          </label>
        )}
        {answer && (
          <p role="alert">
            <Mark health="critical" /> {answer.text}
          </p>
        )}
        <button type="submit" class={action.confirmation ? "primary danger" : "primary"} disabled={!possible}>
          {action.verb}
        </button>
      </form>
      {!login && (
        <>
          <h3>Log in to continue</h3>
          {loginPrompt}
        </>
      )}
    </>
  );
}

export function Command({ line }: { line: string }) {
  const code = useRef<HTMLElement>(null);
  // A page over plain HTTP has no navigator.clipboard.
  function copy() {
    if (code.current) getSelection()?.selectAllChildren(code.current);
    document.execCommand("copy");
  }
  return (
    <div class="row command">
      <code ref={code}>{line}</code>
      <button type="button" onClick={copy}>
        Copy command
      </button>
    </div>
  );
}

export function PauseForm({ cluster, login }: { cluster: Overview; login?: Login }) {
  const [minutes, setMinutes] = useState(60);
  const [reason, setReason] = useState("");
  return (
    <ActionForm action={pause(cluster, minutes, reason.trim())} login={login}>
      <label>
        Resume automatically after
        <select value={minutes} onChange={(event) => setMinutes(Number(event.currentTarget.value))}>
          {[15, 60, 240, 1440].map((one) => (
            <option key={one} value={one}>
              {one < 60 ? `${one} min` : `${one / 60} h`}
            </option>
          ))}
        </select>
      </label>
      <label>
        Reason
        <input value={reason} onInput={(event) => setReason(event.currentTarget.value)} />
      </label>
    </ActionForm>
  );
}

export function LoginForm({ needsPassword, onLogin }: { needsPassword: boolean; onLogin: (login: Login) => void }) {
  const [refusal, setRefusal] = useState("");
  async function submit(event: Event) {
    event.preventDefault();
    const fields = new FormData(event.currentTarget as HTMLFormElement);
    const login = { user: String(fields.get("user") ?? ""), password: String(fields.get("password") ?? "") };
    const answer = await send(login, { method: "POST", path: "/ui/login", body: {} });
    if (answer.ok) onLogin(login);
    else setRefusal(answer.text);
  }
  return (
    <form onSubmit={submit}>
      {needsPassword ? (
        <>
          <p>
            Enter the user name and password from <code>restapi.authentication</code>.
          </p>
          <label>
            User
            <input name="user" autocomplete="username" required />
          </label>
          <label>
            Password
            <input name="password" type="password" autocomplete="current-password" />
          </label>
        </>
      ) : (
        <p>This REST API requires no password. Access may be restricted by IP address or client certificate.</p>
      )}
      {refusal && (
        <p role="alert">
          <Mark health="critical" /> {refusal}
        </p>
      )}
      <button type="submit" class="primary">
        Continue
      </button>
    </form>
  );
}
