// Shows the plan of a change with its options, and starts the change.
import { useState } from "preact/hooks";
import type { Action, Condition } from "../actions/action";
import { etcdAnswers, leaderIsStable } from "../actions/cluster";
import { ActionForm } from "../actions/form";
import { useDocument } from "../api/documents";
import type { Config, TopologyPlan, TopologyRequest } from "../api/types";
import { useDashboard } from "../shell/context";
import { Private } from "../shell/login";
import { Details, Notice, Pending } from "../ui/parts";
import { Breakdown, Resources } from "./cost";
import { commandOf, optionsOf, withOption } from "./options";

export const isReduction = ({ request: { change } }: TopologyPlan) => !["pooling", "replicas", "ha"].includes(change);

export function Bullets({ title, items }: { title?: string; items: string[] }) {
  return items.length === 0 ? null : (
    <div>
      {title && <h3>{title}</h3>}
      <ul class="bullets">
        {items.map((item) => (
          <li key={item}>{item}</li>
        ))}
      </ul>
    </div>
  );
}

function usePlan(request: TopologyRequest) {
  const { login } = useDashboard();
  return useDocument<TopologyPlan>(login && "/v1/topology/plan", { login, body: request });
}

/** @param offered the plan with the default options, which is shown until the agent has planned the chosen ones. */
export function PlanForm({ offered }: { offered: TopologyPlan }) {
  const { cluster, login, close } = useDashboard();
  const [request, setRequest] = useState(offered.request);
  const { value: planned, error } = usePlan(request);
  const plan = planned ?? offered;
  const isPlanned: Condition = [
    error ? false : planned && true,
    "The change is possible.",
    error ?? "The change is being planned.",
  ];
  const action: Action = {
    verb: plan.title,
    conditions: [etcdAnswers(cluster), leaderIsStable(cluster), ...(login ? [isPlanned] : [])],
    interruption: plan.write_interruption,
    command: commandOf(request, cluster),
    destructive: isReduction(plan),
    confirmation: isReduction(plan) ? ["the cluster's name", cluster.scope] : undefined,
    request: { method: "POST", path: "/v1/topology", body: request as Config },
  };
  const options = optionsOf(offered, request, cluster);
  return (
    <ActionForm action={action} onSuccess={close}>
      {plan.warnings.map((warning) => (
        <Notice key={warning} health="warning">
          {warning}
        </Notice>
      ))}
      {options.length > 0 && (
        <div class="fields">
          {options.map(({ name, label, choices }) => (
            <label key={name}>
              {label}
              <select
                value={Math.max(
                  0,
                  choices.findIndex(([value]) => value === request[name]),
                )}
                onChange={(event) =>
                  setRequest(withOption(request, name, choices[Number(event.currentTarget.value)]?.[0]))
                }
              >
                {choices.map(([, text], index) => (
                  <option key={text} value={index}>
                    {text}
                  </option>
                ))}
              </select>
            </label>
          ))}
        </div>
      )}
      <Resources plan={plan} />
      <Bullets title="Adds" items={plan.adds} />
      <Bullets title="Removes" items={plan.removes} />
      <Details summary={plan.cost ? "Steps, settings and cost in detail" : "Steps and settings"}>
        <Bullets title="Steps" items={plan.steps} />
        <Bullets title="Settings" items={plan.settings} />
        {plan.cost && <Breakdown cost={plan.cost} />}
      </Details>
    </ActionForm>
  );
}

const HIGH_AVAILABILITY: TopologyRequest = { change: "ha" };

/** The list of plans omits the changes that are refused, so one of them is planned to get the reason. */
export function Refusal() {
  const { error } = usePlan(HIGH_AVAILABILITY);
  return <Notice health="info">No expansion is possible now. {error ?? "Log in to see the reason."}</Notice>;
}

const ROLLBACK: TopologyRequest = { change: "rollback" };

/** The list of plans has no rollback, so the agent plans it on request. */
export function RollbackForm() {
  const { value, error } = usePlan(ROLLBACK);
  return (
    <Private reason="A rollback changes the cluster." to="admin">
      {value ? <PlanForm offered={value} /> : <Pending error={error} />}
    </Private>
  );
}
