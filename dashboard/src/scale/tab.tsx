// Shows the Scale tab: the current stage, the possible changes with their cost, and the progress of a change.

import { isActive, OperationCard, OperationHistory } from "../actions/operation";
import { useDocument } from "../api/documents";
import type { JoinCommand, Operation, Topology, TopologyPlan, TopologyPlans } from "../api/types";
import { useDashboard, useReadOnlyRegion } from "../shell/context";
import { Private } from "../shell/login";
import { Allowed } from "../shell/roles";
import { Command } from "../ui/copy";
import { plural } from "../ui/format";
import { Menu, MenuItem } from "../ui/menu";
import { Card, Facts, Notice, Page, Pending, Time } from "../ui/parts";
import { Breakdown, Resources } from "./cost";
import { Bullets, isReduction, PlanForm, Refusal, RollbackForm } from "./plan";
import { Endpoints, Stages, useTopology } from "./stages";

const POLL_MS = 2000;
const PLANS_POLL_MS = 15_000;

function Offer({ plan, isNext }: { plan: TopologyPlan; isNext: boolean }) {
  const { open } = useDashboard();
  return (
    <Card title={plan.title} actions={<span class="tag">Stage {plan.to_stage}</span>}>
      {plan.recommended_for && <p class="quiet">Recommended for: {plan.recommended_for}</p>}
      <div class="grow">
        <Bullets items={plan.adds} />
      </div>
      <Resources plan={plan} />
      <Allowed to="admin">
        <div class="buttons">
          <button
            type="button"
            class={isNext ? "primary" : ""}
            onClick={() => open(plan.title, <PlanForm offered={plan} />)}
          >
            {plan.title}…
          </button>
        </div>
      </Allowed>
    </Card>
  );
}

function Join() {
  const { login } = useDashboard();
  const { value, error } = useDocument<JoinCommand>("/v1/topology/join-command", { login, body: {} });
  if (!value) return <Pending error={error} />;
  return (
    <>
      <Command line={value.command} />
      <p class="quiet">
        The token in this command can be used once, until <Time at={value.expires_at} />.
      </p>
    </>
  );
}

function AwaitedNode({ name }: { name: string }) {
  const { open } = useDashboard();
  const command = (
    <Private reason="The command contains a token that admits a node to the cluster." to="admin">
      <Join />
    </Private>
  );
  return (
    <Notice health="warning">
      <div class="row">
        The change is waiting for the node {name}. Install Tamada on a new machine, and run the join command there.
        <Allowed to="admin">
          <button type="button" class="primary" onClick={() => open(`Join ${name}`, command)}>
            Show the join command
          </button>
        </Allowed>
      </div>
    </Notice>
  );
}

function LastChange({ operation, checkpoint }: { operation: Operation; checkpoint: Topology["checkpoint"] }) {
  const { open } = useDashboard();
  const { state, result, updated_at } = operation;
  const outcome = state === "succeeded" ? "succeeded" : state === "failed" ? "failed" : "was cancelled";
  return (
    <Notice health={state === "succeeded" ? "good" : state === "failed" ? "critical" : "warning"}>
      <div class="row">
        <div class="grow">
          <p data-operation={operation.id}>
            The last change {outcome} at <Time at={updated_at} />. {result}
          </p>
          {checkpoint && (
            <p class="quiet">
              You can roll back to stage {checkpoint.stage} until <Time at={checkpoint.rollback_available_until} />.
            </p>
          )}
        </div>
        {checkpoint && (
          <Allowed to="admin">
            <button type="button" class="danger" onClick={() => open("Roll back", <RollbackForm />)}>
              Roll back…
            </button>
          </Allowed>
        )}
      </div>
    </Notice>
  );
}

function Components({ topology: { pooling, routing, replicas, ha, provisioner } }: { topology: Topology }) {
  const facts: [string, string | number | undefined][] = [
    ["Connection pooling", pooling.enabled ? "on" : "off"],
    ["Replicas", replicas.count],
    ["Witness", ha.witnesses?.join(", ")],
    ["HAProxy", routing.enabled ? `on ${plural(routing.replicas, "node")}` : "off"],
    ["etcd", plural(ha.etcd_nodes, "voting member")],
    ["Automatic failover", ha.automatic_failover && replicas.count > 0 ? "on" : "off"],
    ["Automatic failback", ha.preferred_node ? `to ${ha.preferred_node}` : "off"],
    ["New nodes", provisioner ? "created automatically" : "started by you"],
  ];
  return <Facts facts={facts} />;
}

export function ScaleTab() {
  const { open } = useDashboard();
  const { value: topology, error } = useTopology(POLL_MS);
  const readOnly = useReadOnlyRegion();
  const operation = topology?.operation;
  const isChanging = operation && isActive(operation);
  const offers = useDocument<TopologyPlans>(topology && !isChanging ? "/v1/topology/plans" : undefined, {
    everyMs: PLANS_POLL_MS,
    version: `${topology?.stage} ${operation?.id}`,
  });
  if (!topology)
    return (
      <Page title="Scale">
        <Pending error={error} />
      </Page>
    );
  const plans = offers.value?.plans.filter(({ from_stage }) => from_stage === topology.stage) ?? [];
  const expansions = plans.filter((plan) => !isReduction(plan));
  const reductions = plans.filter(isReduction);
  const scaleDown = reductions.length > 0 && (
    <Allowed to="admin">
      <Menu label="Scale down" button="Scale down">
        {reductions.map((plan) => (
          <MenuItem key={plan.title} destructive onSelect={() => open(plan.title, <PlanForm offered={plan} />)}>
            <span>
              {plan.title}…
              <small>
                {plan.to_stage < plan.from_stage ? "To" : "Stays at"} stage {plan.to_stage}
              </small>
            </span>
          </MenuItem>
        ))}
      </Menu>
    </Allowed>
  );
  return (
    <Page title="Scale" actions={scaleDown} stale={Boolean(error)}>
      {error && <Pending error={error} />}
      <Stages current={topology.stage} />
      {topology.awaited_node && <AwaitedNode name={topology.awaited_node} />}
      {operation &&
        (isChanging ? (
          <OperationCard operation={operation} />
        ) : (
          <LastChange operation={operation} checkpoint={readOnly ? undefined : topology.checkpoint} />
        ))}
      {topology.pooling.remove_at && (
        <Notice health="warning">
          The pooler will be removed at <Time at={topology.pooling.remove_at} />. Move your applications to{" "}
          <code>{topology.endpoint}</code> before then.
        </Notice>
      )}
      {!isChanging && (offers.error || !offers.value) && <Pending error={offers.error} />}
      {readOnly && (
        <>
          <Notice health="info">
            This region is read-only, and gets its pooling from {readOnly.other}. To add a node here, print its setup
            command on a node of this region:
          </Notice>
          <Command line="tamada node join-command" />
        </>
      )}
      {!readOnly && offers.value && expansions.length === 0 && topology.stage < 3 && <Refusal />}
      {expansions.length > 0 && (
        <div class="columns narrow">
          {expansions.map((plan, index) => (
            <Offer key={plan.title} plan={plan} isNext={index === 0} />
          ))}
        </div>
      )}
      <div class="columns narrow">
        <Card title="Current topology">
          <Components topology={topology} />
        </Card>
        <Card title="Addresses">
          <Endpoints topology={topology} />
        </Card>
        {offers.value?.monthly_cost && (
          <Card title="Estimated monthly cost">
            <Breakdown cost={offers.value.monthly_cost} />
          </Card>
        )}
      </div>
      <OperationHistory title="Earlier changes" kinds={/^change-topology$/} />
    </Page>
  );
}
