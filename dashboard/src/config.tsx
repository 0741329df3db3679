// Shows and edits the dynamic configuration.
import { useState } from "preact/hooks";
import { configure } from "./actions";
import type { Config, Json, Login, Overview } from "./api";
import { ActionForm } from "./forms";

function isObject(value: Json | undefined): value is Config {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Returns each setting as its path and its JSON value. */
function settings(config: Config, above = ""): [string, string][] {
  return Object.entries(config).flatMap(([key, value]): [string, string][] =>
    isObject(value) && Object.keys(value).length > 0
      ? settings(value, `${above}${key}.`)
      : [[above + key, JSON.stringify(value)]],
  );
}

/** Returns a JSON merge patch, so that concurrent changes to other settings are kept. */
function difference(before: Config, after: Config): Config {
  const patch: Config = {};
  for (const key of Object.keys({ ...before, ...after })) {
    const [old, wanted] = [before[key], after[key]];
    if (isObject(old) && isObject(wanted)) {
      const inner = difference(old, wanted);
      if (Object.keys(inner).length > 0) patch[key] = inner;
    } else if (JSON.stringify(old) !== JSON.stringify(wanted)) {
      patch[key] = wanted ?? null;
    }
  }
  return patch;
}

function parse(text: string): Config | undefined {
  try {
    const value = JSON.parse(text);
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

export function Settings({ config }: { config: Config }) {
  return (
    <dl class="settings">
      {settings(config)
        .sort()
        .map(([path, value]) => (
          <div key={path}>
            <dt>{path}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}

export function ConfigForm({ cluster, config, login }: { cluster: Overview; config: Config; login?: Login }) {
  const [before] = useState(config);
  const [text, setText] = useState(JSON.stringify(before, null, 2));
  const after = parse(text);
  const patch = difference(before, after ?? before);
  const changes = settings(patch);
  const old = new Map(settings(before));
  return (
    <ActionForm
      action={configure(
        cluster,
        patch,
        changes.map((change) => change.join("=")),
        Boolean(after),
      )}
      login={login}
    >
      <label>
        Configuration, as JSON
        <textarea rows={12} spellcheck={false} value={text} onInput={(event) => setText(event.currentTarget.value)} />
      </label>
      <ul aria-label="Differences">
        {changes.map(([path, value]) => (
          <li key={path}>
            <code>{path}</code> <del>{old.get(path)}</del> <ins>{value === "null" ? "removed" : value}</ins>
          </li>
        ))}
      </ul>
    </ActionForm>
  );
}
