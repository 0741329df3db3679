// Builds the form of the dynamic configuration from the settings schema.

import { useState } from "preact/hooks";
import { useDocument } from "../api/documents";
import type { Config, SettingSchema } from "../api/types";
import { useMay } from "../shell/roles";
import { link, type Route } from "../shell/route";
import { sentence } from "../ui/format";
import { Card, Pending } from "../ui/parts";
import { QuerySearch } from "../ui/select";
import { SettingField } from "./field";
import { difference, isObject, valueAt, withValue } from "./patch";
import { ReviewBar } from "./review";
import { type Field, parse, textOf } from "./values";

const PARAMETERS = ["postgresql", "parameters"];
const PARAMETER_GROUP = "parameters";
const TITLES: Record<string, string> = {
  failover: "Failover and replication",
  [PARAMETER_GROUP]: "PostgreSQL parameters",
  postgresql: "PostgreSQL",
  tamada: "Agent",
};

/** The settings of a feature are below tamada.FEATURE. */
function groupOf({ path: [first = "", second = "", third] }: Field): string {
  if (first === "tamada") return third ? second : first;
  if (first === "postgresql") return second === "parameters" ? PARAMETER_GROUP : first;
  return first === "standby_cluster" ? first : "failover";
}

const titleOf = (group: string) => TITLES[group] ?? sentence(group.replaceAll("_", " "), "");

/** A mapping whose keys have fields of their own gets no field. The given parameters come first. */
function fieldsOf(settings: SettingSchema[], parameters: string[]): Field[] {
  const described = settings
    .filter(({ key }) => key !== PARAMETERS.join(".") && !settings.some((other) => other.key.startsWith(`${key}.`)))
    .map((setting): Field => ({ ...setting, path: setting.key.split(".") }));
  const others = parameters
    .map((name): Field => ({ key: [...PARAMETERS, name].join("."), type: "parameter", path: [...PARAMETERS, name] }))
    .filter(({ key }) => !described.some((field) => field.key === key));
  const rank = ({ key, path }: Field) => {
    const at = key.startsWith(`${PARAMETERS.join(".")}.`) ? parameters.indexOf(path.slice(2).join(".")) : -1;
    return at < 0 ? parameters.length : at;
  };
  return [...described, ...others].sort((a, b) => rank(a) - rank(b));
}

function AddParameter({ onAdd }: { onAdd: (name: string) => void }) {
  function submit(event: Event) {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    onAdd(String(new FormData(form).get("name")));
    form.reset();
  }
  return (
    <form class="buttons" onSubmit={submit}>
      <input
        class="search"
        name="name"
        aria-label="Name of a parameter"
        placeholder="Name, such as work_mem"
        pattern="[\w.]+"
        required
      />
      <button type="submit">Add the parameter</button>
    </form>
  );
}

export function SettingsForm({ route, config }: { route: Route; config: Config }) {
  const { value: schema, error } = useDocument<{ settings: SettingSchema[] }>("/v1/config/schema");
  const [edits, setEdits] = useState<Record<string, string>>({});
  const [added, setAdded] = useState<string[]>([]);
  const mayEdit = useMay("admin");
  if (!schema) return <Pending error={error} />;

  const stored = valueAt(config, PARAMETERS);
  const fields = fieldsOf(schema.settings, [
    ...new Set([...added, ...Object.keys(isObject(stored) ? stored : {}).sort()]),
  ]);
  const storedText = (field: Field) => textOf(field, valueAt(config, field.path));
  const textIn = (field: Field) => edits[field.key] ?? storedText(field);
  const edited = fields.filter((field) => textIn(field) !== storedText(field));
  const invalid = edited.find((field) => textIn(field).trim() && parse(field, textIn(field)) === undefined);
  const after = edited.reduce((result, field) => withValue(result, field.path, parse(field, textIn(field))), config);

  const groups = [...new Set(["failover", PARAMETER_GROUP, ...fields.map(groupOf)])];
  const group = groups.find((name) => name === route.query.get("group")) ?? "failover";
  const search = route.query.get("search")?.toLowerCase();
  const shown = fields.filter((field) =>
    search ? `${field.key} ${field.description ?? ""}`.toLowerCase().includes(search) : groupOf(field) === group,
  );
  return (
    <>
      <div class="settings">
        <div class="stack">
          <QuerySearch route={route} name="search" label="Search the settings" />
          <nav class="groups" aria-label="Groups of settings">
            {groups.map((name) => (
              <a
                key={name}
                href={link("settings", "", { group: name })}
                aria-current={!search && name === group && "page"}
              >
                {titleOf(name)}
              </a>
            ))}
          </nav>
        </div>
        <Card title={search ? "Search results" : titleOf(group)}>
          {search && shown.length === 0 && <p class="empty">No setting matches.</p>}
          {mayEdit && !search && group === PARAMETER_GROUP && (
            <AddParameter onAdd={(name) => setAdded([name, ...added])} />
          )}
          <fieldset class="plain" disabled={!mayEdit}>
            <ul class="list">
              {shown.map((field) => (
                <SettingField
                  key={field.key}
                  field={field}
                  text={textIn(field)}
                  isEdited={edited.includes(field)}
                  onEdit={(text) => setEdits((old) => ({ ...old, [field.key]: text }))}
                />
              ))}
            </ul>
          </fieldset>
        </Card>
      </div>
      <ReviewBar
        config={config}
        patch={difference(config, after)}
        problem={invalid && `The value of ${invalid.key} is not valid JSON.`}
        onDiscard={() => setEdits({})}
      />
    </>
  );
}
