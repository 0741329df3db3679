// Contains the selection lists whose values are part of the URL.
import { useDashboard } from "../shell/context";
import { type Route, setQuery } from "../shell/route";

interface Props {
  route: Route;
  /** The name of the parameter. */
  name: string;
  label: string;
  /** The value and the text of each option. The value of the default is empty. */
  options: [string, string][];
}

export function QuerySelect({ route, name, label, options }: Props) {
  return (
    <select
      class="fitted"
      aria-label={label}
      value={route.query.get(name) ?? ""}
      onChange={(event) => setQuery(route, { [name]: event.currentTarget.value })}
    >
      {options.map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  );
}

export function QuerySearch({ route, name, label }: Omit<Props, "options">) {
  return (
    <input
      type="search"
      class="search"
      aria-label={label}
      placeholder={label}
      maxLength={200}
      value={route.query.get(name) ?? ""}
      onInput={(event) => setQuery(route, { [name]: event.currentTarget.value })}
    />
  );
}

export function MemberSelect({ route }: { route: Route }) {
  const { members, leader, tamada } = useDashboard().cluster;
  const first: [string, string] = ["", leader ? `Leader (${leader})` : `This member (${tamada.member})`];
  const options = [first, ...members.map(({ name }): [string, string] => [name, name])];
  return <QuerySelect route={route} name="member" label="Member" options={options} />;
}
