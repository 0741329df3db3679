// Shows the progress of durable operations.

import { useDocument } from "../api/documents";
import type { Operation } from "../api/types";
import { useDashboard } from "../shell/context";
import { roleOfOperation, useMay } from "../shell/roles";
import { duration, sentence } from "../ui/format";
import { Card, Details, Mark, Notice, Pending, Time, type Tone } from "../ui/parts";
import { cancel } from "./cluster";
import { ActionForm } from "./form";

const POLL_MS = 1000;

const TITLES: Record<string, string> = {
  "backup-proof": "Test restore",
  "backup-delete": "Deletion of a backup",
  "backup-expire": "Removal of expired backups",
  "restore-in-place": "In-place restore",
  "change-topology": "Change of the topology",
  "region-switch": "Switch to this region",
  "region-promote": "Promotion of this region",
};
const STATES: Record<string, [Tone, string]> = {
  running: ["busy", "Running"],
  cancelling: ["busy", "Cancelling"],
  undoing: ["busy", "Rolling back"],
  succeeded: ["good", "Succeeded"],
  failed: ["critical", "Failed"],
  cancelled: ["warning", "Cancelled"],
};
const STEP_STATES: Record<string, [Tone, string?]> = {
  running: ["busy"],
  done: ["good"],
  skipped: ["info", "skipped"],
  failed: ["critical", "failed"],
  undoing: ["busy", "rolling back"],
  undone: ["warning", "rolled back"],
};

export const isActive = ({ state }: Operation) => STATES[state]?.[0] === "busy";

export function titleOf(operation: Operation): string {
  const kind = operation.kind.replace(/^second-/, "");
  const title = TITLES[kind] ?? sentence(kind.replaceAll("-", " "), "");
  return kind === operation.kind ? title : `${title} (second repository)`;
}

export function OperationState({ operation: { state } }: { operation: Operation }) {
  const [tone, text] = STATES[state] ?? ["info", state];
  return (
    <span class="nowrap">
      <Mark health={tone} /> {text}
    </span>
  );
}

export function OperationProgress({ operation }: { operation: Operation }) {
  const { cluster } = useDashboard();
  const { id, steps, problem, result, actor, runner, started_at, updated_at, state } = operation;
  const finished = steps.filter((step) => step.state === "done" || step.state === "skipped").length;
  const elapsed = Date.parse(isActive(operation) ? cluster.time : updated_at) - Date.parse(started_at);
  return (
    <div class="stack">
      <p class="row">
        <strong role="status">
          <OperationState operation={operation} />
        </strong>
        <span class="quiet">
          {finished} of {steps.length} steps · {duration(elapsed)}
        </span>
      </p>
      <progress aria-label="Finished steps" value={finished} max={steps.length} />
      <ol class="steps">
        {steps.map(({ description, state, message, irreversible }, index) => {
          const [tone, note] = STEP_STATES[state] ?? ["pending"];
          return (
            <li key={index} class={`step-${state}`}>
              <Mark health={tone} />
              <div>
                {description} {note && <span class="tag">{note}</span>}{" "}
                {irreversible && <span class="tag">cannot be undone</span>}
                {message && <p class="quiet">{message}</p>}
              </div>
            </li>
          );
        })}
      </ol>
      {problem && <Notice health="warning">{problem}</Notice>}
      {result && (
        <Notice health={state === "succeeded" ? "good" : state === "failed" ? "critical" : "warning"}>{result}</Notice>
      )}
      <Details summary="Details">
        <p class="quiet">
          Operation <code>{id}</code>, started by {actor} at <Time at={started_at} />
          {runner && `, running on ${runner}`}
        </p>
      </Details>
    </div>
  );
}

/** Follows the operation that a dialog has started. */
export function FollowedOperation({ id }: { id: string }) {
  const { value, error } = useDocument<Operation>(`/v1/operations/${encodeURIComponent(id)}`, { everyMs: POLL_MS });
  if (!value) return <Pending error={error} />;
  return (
    <>
      <OperationProgress operation={value} />
      {error && <Notice health="warning">{error}</Notice>}
      {isActive(value) && <p class="quiet">The operation continues if you close this dialog.</p>}
    </>
  );
}

function CancelForm({ operation }: { operation: Operation }) {
  const { operations } = useDashboard();
  return <ActionForm action={cancel(operations.find(({ id }) => id === operation.id) ?? operation)} />;
}

export function OperationCard({ operation }: { operation: Operation }) {
  const { open } = useDashboard();
  const title = titleOf(operation);
  const may = useMay(roleOfOperation(operation));
  const button = operation.cancellable && may && (
    <button type="button" class="danger" onClick={() => open(`Cancel: ${title}`, <CancelForm operation={operation} />)}>
      {operation.kind === "change-topology" ? "Cancel and roll back…" : "Cancel…"}
    </button>
  );
  return (
    <Card title={title} actions={button}>
      <OperationProgress operation={operation} />
    </Card>
  );
}

export function ActiveOperations({ kinds = /./ }: { kinds?: RegExp }) {
  const { operations } = useDashboard();
  return (
    <>
      {operations
        .filter((operation) => isActive(operation) && kinds.test(operation.kind))
        .map((operation) => (
          <OperationCard key={operation.id} operation={operation} />
        ))}
    </>
  );
}

export function OperationHistory({ title, kinds = /./ }: { title: string; kinds?: RegExp }) {
  const { operations, open } = useDashboard();
  const finished = operations.filter((operation) => !isActive(operation) && kinds.test(operation.kind)).reverse();
  if (finished.length === 0) return null;
  return (
    <Card title={title}>
      <ul class="list">
        {finished.map((operation) => (
          <li key={operation.id} class="row">
            <div class="grow">
              <strong>{titleOf(operation)}</strong> <Time at={operation.started_at} />
              {operation.result && <p class="quiet">{operation.result}</p>}
            </div>
            <OperationState operation={operation} />
            <button type="button" onClick={() => open(titleOf(operation), <OperationProgress operation={operation} />)}>
              Steps
            </button>
          </li>
        ))}
      </ul>
    </Card>
  );
}
