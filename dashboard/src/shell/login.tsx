// Asks for the credentials of the REST API.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { type Login, type Role, send } from "../api/requests";
import { Icon } from "../ui/icons";
import { Notice } from "../ui/parts";
import { useDashboard } from "./context";
import { useMay } from "./roles";

export function LoginForm({ onLogin }: { onLogin?: () => void }) {
  const { cluster, setLogin } = useDashboard();
  function accept(login: Login) {
    setLogin(login);
    onLogin?.();
  }
  return <CredentialsForm needsPassword={cluster.needs_password} onLogin={accept} />;
}

export function CredentialsForm({
  needsPassword,
  onLogin,
}: {
  needsPassword: boolean;
  onLogin: (login: Login) => void;
}) {
  const [refusal, setRefusal] = useState("");
  async function submit(event: Event) {
    event.preventDefault();
    const fields = new FormData(event.currentTarget as HTMLFormElement);
    const field = (name: string) => String(fields.get(name) ?? "");
    const token = field("token").trim();
    const login = token ? { user: "token", password: token } : { user: field("user"), password: field("password") };
    const answer = await send(login, { method: "POST", path: "/ui/login", body: {} });
    if (!answer.ok) return setRefusal(answer.text);
    onLogin({ ...login, ...JSON.parse(answer.text) });
  }
  return (
    <form class="stack" onSubmit={submit}>
      <label>
        Access token
        <input name="token" type="password" autocomplete="off" placeholder="From tamada access create" />
      </label>
      {needsPassword ? (
        <>
          <p class="quiet">
            Without a token, enter the shared login from <code>restapi.authentication</code>. After{" "}
            <code>tamada setup</code>, the user is <code>tamada</code>, and <code>tamada rotate show api</code> prints
            the password.
          </p>
          <div class="fields">
            <label>
              User
              <input name="user" autocomplete="username" />
            </label>
            <label>
              Password
              <input name="password" type="password" autocomplete="current-password" />
            </label>
          </div>
        </>
      ) : (
        <p class="quiet">
          This REST API requires no token and no password. Access may be restricted by IP address or client certificate.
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

/** Shows the children only after a login with at least this role. */
export function Private({
  reason,
  to = "viewer",
  children,
}: {
  reason: string;
  to?: Role;
  children: ComponentChildren;
}) {
  const { login } = useDashboard();
  const may = useMay(to);
  if (!may)
    return (
      <Notice health="warning">{`${reason} This requires the role ${to}, and you have the role ${login?.role}.`}</Notice>
    );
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
