// Shows an action in a dialog, sends it, and shows the result.

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { type Answer, send } from "../api/requests";
import type { Overview } from "../api/types";
import { useDashboard } from "../shell/context";
import { LoginForm } from "../shell/login";
import { roleOfRequest, useMay } from "../shell/roles";
import { Command } from "../ui/copy";
import { Mark, Notice } from "../ui/parts";
import { type Action, type Condition, shellLine } from "./action";
import { FollowedOperation } from "./operation";

interface Props {
  /** A function is called again whenever the cluster's state changes. */
  action: Action | ((cluster: Overview) => Action);
  onSuccess?: (answer: Answer) => void;
  children?: ComponentChildren;
}

export function ActionForm({ action: given, onSuccess, children }: Props) {
  const { cluster, login, operations, refresh } = useDashboard();
  const [answer, setAnswer] = useState<Answer | "waiting">();
  const [typed, setTyped] = useState("");
  const action = typeof given === "function" ? given(cluster) : given;
  const role = roleOfRequest(action.request, operations);
  const may = useMay(role);
  const conditions: Condition[] = [
    ...action.conditions,
    [Boolean(login) && may, "You are logged in.", login ? `This requires the role ${role}.` : "You are not logged in."],
  ];
  const possible = conditions.every(([holds]) => holds) && typed === (action.confirmation?.[1] ?? "");
  async function submit(event: Event) {
    event.preventDefault();
    if (!login || !possible) return;
    setAnswer("waiting");
    const result = await send(login, action.request);
    setAnswer(result.ok ? { ...result, text: action.outcome ?? result.text } : result);
    refresh();
    if (result.ok) onSuccess?.(result);
  }
  if (answer === "waiting") return <Notice health="busy">In progress…</Notice>;
  if (answer?.operation) return <FollowedOperation id={answer.operation} />;
  if (answer?.ok) return <Notice health="good">{answer.text}</Notice>;
  return (
    <>
      <form class="stack" onSubmit={submit}>
        {children}
        <div>
          <h3>Expected interruption</h3>
          <p>{action.interruption}</p>
        </div>
        <div>
          <h3>Preconditions</h3>
          <ul>
            {conditions.map(([holds, ifMet, ifNotMet]) => (
              <li key={ifMet}>
                <Mark health={holds ? "good" : holds === undefined ? "busy" : "critical"} /> {holds ? ifMet : ifNotMet}
              </li>
            ))}
          </ul>
        </div>
        {action.command.length > 0 && <Command line={shellLine(action.command)} />}
        {action.confirmation && (
          <label>
            Type {action.confirmation[0]} ({action.confirmation[1]}) to confirm
            <input value={typed} autocomplete="off" onInput={(event) => setTyped(event.currentTarget.value)} />
          </label>
        )}
        {answer && <Notice health="critical">{answer.text}</Notice>}
        <div class="buttons end">
          <button type="submit" class={action.destructive ? "primary danger" : "primary"} disabled={!possible}>
            {action.verb}
          </button>
        </div>
      </form>
      {!login && (
        <div class="inset">
          <h3>Log in to continue</h3>
          <LoginForm />
        </div>
      )}
    </>
  );
}
