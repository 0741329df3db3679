// Shows one setting with its description, and the control that suits its type.
import { useId } from "preact/hooks";
import { type Field, textOf } from "./values";

interface Props {
  field: Field;
  text: string;
  isEdited: boolean;
  onEdit: (text: string) => void;
}

const UNITS: Record<string, string> = {
  duration: "Seconds, or a duration such as 5min.",
  size: "Bytes, or a size such as 16MB.",
  text_list: "One item per line.",
  json: "A JSON value.",
};

function Control({ field, text, onEdit, id }: Props & { id: string }) {
  const usual = textOf(field, field.default_value);
  const shared = {
    id,
    value: text,
    "aria-describedby": `${id}-help`,
    onInput: ({ currentTarget }: { currentTarget: { value: string } }) => onEdit(currentTarget.value),
  };
  const choices = field.type === "boolean" ? ["on", "off"] : field.choices;
  if (choices)
    return (
      <select {...shared} class={text ? "" : "unset"}>
        <option value="">{usual ? `Default: ${usual}` : "Not set"}</option>
        {[...new Set([...choices, text])].filter(Boolean).map((choice) => (
          <option key={choice}>{choice}</option>
        ))}
      </select>
    );
  const placeholder = usual ? `Default: ${usual}` : "Not set";
  return field.type === "json" || field.type === "text_list" ? (
    <textarea
      {...shared}
      rows={Math.min(10, text.split("\n").length + 1)}
      placeholder={placeholder}
      spellcheck={false}
    />
  ) : (
    <input {...shared} placeholder={placeholder} autocomplete="off" spellcheck={false} />
  );
}

export function SettingField(props: Props) {
  const { key, type, description = "", default_text } = props.field;
  const id = useId();
  const help = [description, default_text && `Default: ${default_text}.`].filter(Boolean).join(" ");
  return (
    <li class={props.isEdited ? "setting edited" : "setting"}>
      <div>
        <label for={id}>
          <code>{key}</code>
        </label>
        <p id={`${id}-help`} class="quiet">
          {help.split("`").map((part, index) => (index % 2 ? <code key={index}>{part}</code> : part))}
        </p>
      </div>
      <div>
        <Control {...props} id={id} />
        {UNITS[type] && <small>{UNITS[type]}</small>}
      </div>
    </li>
  );
}
