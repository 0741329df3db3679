// Compares and changes documents of the dynamic configuration.
import type { Config, Json } from "../api/types";

export function isObject(value: Json | undefined): value is Config {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Returns each setting as its path and its JSON value. */
export function flatten(config: Config, above = ""): [string, string][] {
  return Object.entries(config).flatMap(([key, value]): [string, string][] =>
    isObject(value) && Object.keys(value).length > 0
      ? flatten(value, `${above}${key}.`)
      : [[above + key, JSON.stringify(value)]],
  );
}

/** Returns a JSON merge patch, so that concurrent changes to other settings are kept. */
export function difference(before: Config, after: Config): Config {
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

export function valueAt(config: Config, path: string[]): Json | undefined {
  return path.reduce<Json | undefined>(
    (above, key) => (isObject(above) && Object.hasOwn(above, key) ? above[key] : undefined),
    config,
  );
}

/** Returns a copy in which the setting has the value, or is absent if the value is undefined. */
export function withValue(config: Config, [key = "", ...rest]: string[], value: Json | undefined): Config {
  const { [key]: old, ...others } = config;
  if (value === undefined && (rest.length === 0 || !isObject(old))) return rest.length === 0 ? others : config;
  return { ...config, [key]: rest.length === 0 ? (value ?? null) : withValue(isObject(old) ? old : {}, rest, value) };
}

export function parseJson(text: string): Json | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
