// Shows what a change of the configuration would do, and applies it.

import type { Condition } from "../actions/action";
import { configure } from "../actions/cluster";
import { ActionForm } from "../actions/form";
import { useDocument } from "../api/documents";
import type { Config, ConfigPreview } from "../api/types";
import { useDashboard } from "../shell/context";
import { useMay } from "../shell/roles";
import { Notice } from "../ui/parts";
import { flatten } from "./patch";

export interface Change {
  key: string;
  /** The JSON text of the value; absent if the setting is not set. */
  from?: string;
  to?: string;
  needsRestart?: boolean;
}

export function Changes({ changes }: { changes: Change[] }) {
  return (
    <ul class="changes" aria-label="Differences">
      {changes.map(({ key, from, to, needsRestart }) => (
        <li key={key}>
          <code>{key}</code>
          {from === undefined ? <small>not set</small> : <del>{from}</del>}
          <span>→</span>
          {to === undefined ? <small>not set</small> : <ins>{to}</ins>}
          {needsRestart && <span class="tag">requires a restart</span>}
        </li>
      ))}
    </ul>
  );
}

export function Review({ config, patch, onApplied }: { config: Config; patch: Config; onApplied: () => void }) {
  const { login } = useDashboard();
  const { value: preview, error } = useDocument<ConfigPreview>(login && "/v1/config/preview", {
    login,
    body: { patch },
  });
  const settings = flatten(patch);
  const old = new Map(flatten(config));
  // The agent previews a change only for a user with a password. PATCH /config validates it in any case.
  const changes: Change[] =
    preview?.changes.map(({ key, from, to, needs_restart }) => ({
      key,
      from: JSON.stringify(from),
      to: JSON.stringify(to),
      needsRestart: needs_restart,
    })) ?? settings.map(([key, to]) => ({ key, from: old.get(key), to: to === "null" ? undefined : to }));
  const validity: Condition[] =
    login && !error
      ? [
          [
            preview && preview.errors.length === 0,
            "The settings are valid.",
            preview ? "A setting is invalid." : "The settings are being checked.",
          ],
        ]
      : [];
  const words = settings.map((setting) => setting.join("="));
  return (
    <ActionForm action={(cluster) => configure(cluster, patch, words, validity)} onSuccess={onApplied}>
      <Changes changes={changes} />
      {preview?.errors.map((text) => (
        <Notice key={text} health="critical">
          {text}
        </Notice>
      ))}
      {preview?.warnings.map((text) => (
        <Notice key={text} health="warning">
          {text}
        </Notice>
      ))}
    </ActionForm>
  );
}

interface BarProps {
  config: Config;
  patch: Config;
  /** Why the edits cannot be turned into a patch. */
  problem?: string;
  onDiscard: () => void;
}

/** Appears at the bottom of the window while there are edits. */
export function ReviewBar({ config, patch, problem, onDiscard }: BarProps) {
  const { open } = useDashboard();
  const mayEdit = useMay("admin");
  const count = flatten(patch).length;
  if (!mayEdit || (count === 0 && !problem)) return null;
  const review = () => open("Review the changes", <Review config={config} patch={patch} onApplied={onDiscard} />);
  return (
    <div class="card review">
      <p class="grow" role="status">
        {problem ?? (count === 1 ? "1 change has not been applied." : `${count} changes have not been applied.`)}
      </p>
      <div class="buttons">
        <button type="button" onClick={onDiscard}>
          Discard
        </button>
        <button type="button" class="primary" disabled={Boolean(problem)} onClick={review}>
          Review the changes
        </button>
      </div>
    </div>
  );
}
