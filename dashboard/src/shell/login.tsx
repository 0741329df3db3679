// Asks for the credentials of the REST API.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { send } from "../api/requests";
import { Icon } from "../ui/icons";
import { Notice } from "../ui/parts";
import { useConsole } from "./context";

export function LoginForm({ onLogin }: { onLogin?: () => void }) {
  const { cluster, setLogin } = useConsole();
  const [refusal, setRefusal] = useState("");
  async function submit(event: Event) {
    event.preventDefault();
    const fields = new FormData(event.currentTarget as HTMLFormElement);
    const login = { user: String(fields.get("user") ?? ""), password: String(fields.get("password") ?? "") };
    const answer = await send(login, { method: "POST", path: "/ui/login", body: {} });
    if (!answer.ok) return setRefusal(answer.text);
    setLogin(login);
    onLogin?.();
  }
  return (
    <form class="stack" onSubmit={submit}>
      {cluster.needs_password ? (
        <>
          <p class="quiet">
            Enter the user name and password from <code>restapi.authentication</code>. After <code>tamada setup</code>,
            the user is <code>tamada</code>, and <code>tamada rotate show api</code> prints the password.
          </p>
          <div class="fields">
            <label>
              User
              <input name="user" autocomplete="username" required />
            </label>
            <label>
              Password
              <input name="password" type="password" autocomplete="current-password" />
            </label>
          </div>
        </>
      ) : (
        <p class="quiet">
          This REST API requires no password. Access may be restricted by IP address or client certificate.
        </p>
      )}
      {refusal && <Notice health="critical">{refusal}</Notice>}
      <div class="buttons">
        <button type="submit" class="primary">
          Continue
        </button>
      </div>
    </form>
  );
}

/** Shows the children only after a login. */
export function Private({ reason, children }: { reason: string; children: ComponentChildren }) {
  const { login } = useConsole();
  if (login) return <>{children}</>;
  return (
    <div class="card login">
      <h2>
        <Icon name="lock" /> Log in to continue
      </h2>
      <p>{reason}</p>
      <LoginForm />
    </div>
  );
}
