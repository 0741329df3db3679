// Converts between the value of a setting and the text of its field. An empty text means that the setting is not set.
import type { Json, SettingSchema } from "../api/types";
import { parseJson } from "./patch";

/** A setting of the schema, or a PostgreSQL parameter, whose name can contain a dot. */
export type Field = Partial<Omit<SettingSchema, "type">> & {
  key: string;
  type: SettingSchema["type"] | "parameter";
  path: string[];
};

export function textOf({ type }: Field, value: unknown): string {
  if (value === undefined || value === null) return "";
  if (type === "boolean" || type === "choice") {
    if (typeof value === "boolean") return value ? "on" : "off";
  }
  if (type === "text_list" && Array.isArray(value)) return value.join("\n");
  if (type === "json") return JSON.stringify(value, null, 2);
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}

/** Returns undefined for an empty text and for invalid JSON. The agent validates everything else. */
export function parse({ type, choices }: Field, input: string): Json | undefined {
  const text = input.trim();
  if (!text) return undefined;
  if (type === "json") return parseJson(text);
  if (type === "text_list") return text.split(/\s*\n\s*/);
  // Patroni reads synchronous_mode as a boolean.
  const isSwitch = type === "boolean" || (choices?.includes("on") && choices.includes("off"));
  if (isSwitch && (text === "on" || text === "off")) return text === "on";
  return type !== "text" && /^(0|-?[1-9]\d{0,14})$/.test(text) ? Number(text) : text;
}
