// Shows the cluster's events, and the phases of the last changes of leader.
import { total } from "../actions/cluster";
import type { ClusterEvent } from "../api/types";
import { useDashboard } from "../shell/context";
import { link, type Route } from "../shell/route";
import { number } from "../ui/format";
import { Card, Mark, Time } from "../ui/parts";
import { QuerySearch } from "../ui/select";

const RECENT = 6;
const PHASES: Record<string, string> = {
  detect: "Detection",
  race: "Election",
  promote: "Promotion",
  open: "First write",
};

export function LastChange({ kind }: { kind: "failover" | "switchover" }) {
  const event = useDashboard().events.findLast((one) => one.kind === kind);
  if (!event) return null;
  const phases = Object.entries(event.phases);
  const percent = (ms: number) => `${(100 * ms) / Math.max(1, total(event))}%`;
  const before = (index: number) => phases.slice(0, index).reduce((sum, [, ms]) => sum + ms, 0);
  return (
    <Card title={`Last ${kind}`} actions={<Time at={event.time} />}>
      <p>
        {event.text}: {event.reason}.
      </p>
      <ol class="phases">
        {phases.map(([name, ms], index) => (
          <li key={name}>
            <span>{PHASES[name] ?? name}</span>
            <span>
              <i style={{ marginLeft: percent(before(index)), width: percent(ms) }} />
            </span>
            <span>{number(ms)} ms</span>
          </li>
        ))}
      </ol>
    </Card>
  );
}

/** An event can begin with the name of a member, so only an article is capitalized. */
const headline = ({ text }: ClusterEvent) =>
  text.replace(/^(the|an?) /, (word) => word[0]?.toUpperCase() + word.slice(1));

function EventList({ events, empty }: { events: ClusterEvent[]; empty: string }) {
  if (events.length === 0) return <p class="empty">{empty}</p>;
  return (
    <ol class="list events">
      {events.map((event) => (
        <li key={event.id}>
          <details>
            <summary>
              <Mark health={event.severity} />
              <span class="grow">{headline(event)}</span>
              <Time at={event.time} />
            </summary>
            <p class="quiet">
              {[event.kind, event.reason, event.actor && `by ${event.actor}`, event.rule && `rule ${event.rule}`]
                .filter(Boolean)
                .join(" · ")}
            </p>
          </details>
        </li>
      ))}
    </ol>
  );
}

export function RecentEvents() {
  const { events } = useDashboard();
  return (
    <Card title="Recent events" actions={<a href={link("overview", "events")}>All events</a>}>
      <EventList events={events.slice(-RECENT).reverse()} empty="No event has been recorded yet." />
    </Card>
  );
}

export function AllEvents({ route }: { route: Route }) {
  const filter = route.query.get("filter") ?? "";
  const found = useDashboard().events.filter((one) =>
    `${one.kind} ${one.text} ${one.reason} ${one.actor}`.toLowerCase().includes(filter.toLowerCase()),
  );
  return (
    <div class="card">
      <div class="buttons">
        <QuerySearch route={route} name="filter" label="Filter events" />
      </div>
      <EventList events={found.reverse()} empty="No event matches." />
    </div>
  );
}
