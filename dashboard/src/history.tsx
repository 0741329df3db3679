// Shows the last changes of leader, the events, and charts of the last 15 minutes.
import { useState } from "preact/hooks";
import { total } from "./actions";
import type { ClusterEvent, Overview } from "./api";
import { bytes, Card, duration, Mark, Time } from "./parts";

const SHOWN_AT_FIRST = 10;
const PHASES: Record<string, string> = { detect: "detect (ttl)", race: "election", open: "first write" };

export function LastChange({ events, kind }: { events: ClusterEvent[]; kind: "failover" | "switchover" }) {
  const event = events.findLast((one) => one.kind === kind);
  if (!event) return null;
  const phases = Object.entries(event.phases);
  const percent = (ms: number) => `${(100 * ms) / Math.max(1, total(event))}%`;
  const before = (index: number) => phases.slice(0, index).reduce((sum, [, ms]) => sum + ms, 0);
  return (
    <Card title={`Last ${kind}`}>
      <p>
        <Time at={event.time} /> {event.text}: {event.reason}.
      </p>
      <ol class="phases">
        {phases.map(([name, ms], index) => (
          <li key={name}>
            <span>{PHASES[name] ?? name}</span>
            <span>
              <i style={{ marginLeft: percent(before(index)), width: percent(ms) }} />
            </span>
            <span>{ms} ms</span>
          </li>
        ))}
      </ol>
    </Card>
  );
}

export function Events({ events }: { events: ClusterEvent[] }) {
  const [filter, setFilter] = useState("");
  const [all, setAll] = useState(false);
  const found = events
    .filter((one) => `${one.kind} ${one.text} ${one.reason} ${one.actor}`.toLowerCase().includes(filter.toLowerCase()))
    .reverse();
  return (
    <Card title="Events">
      <input
        type="search"
        aria-label="Filter events"
        placeholder="Filter"
        value={filter}
        onInput={(event) => setFilter(event.currentTarget.value)}
      />
      <ol class="events">
        {found.slice(0, all ? undefined : SHOWN_AT_FIRST).map((event) => (
          <li key={event.id}>
            <Time at={event.time} />
            <div>
              <Mark health={event.severity} /> {event.text}
              <p class="quiet">
                {[event.kind, event.reason, event.actor && `by ${event.actor}`, event.rule].filter(Boolean).join(" · ")}
              </p>
            </div>
          </li>
        ))}
      </ol>
      {found.length > SHOWN_AT_FIRST && (
        <button type="button" onClick={() => setAll(!all)}>
          {all ? "Show fewer" : `Show all ${found.length}`}
        </button>
      )}
    </Card>
  );
}

export function Chart({ title, trend, column }: { title: string; trend: Overview["trend"]; column: 1 | 2 }) {
  const span = Math.max(1, trend[0]?.[0] ?? 0);
  const peak = Math.max(0, ...trend.map((row) => row[column] ?? 0));
  const points = trend.map(
    (row) => `${100 - (100 * (row[0] ?? 0)) / span},${29 - (28 * (row[column] ?? 0)) / Math.max(1, peak)}`,
  );
  return (
    <Card title={title}>
      <p>
        <strong>{bytes(trend.at(-1)?.[column] ?? 0)}</strong>{" "}
        <span class="quiet">
          peak {bytes(peak)} in the last {duration(span * 1000)}
        </span>
      </p>
      <svg viewBox="0 0 100 30" preserveAspectRatio="none" aria-hidden="true">
        <polyline points={points.join(" ")} />
      </svg>
    </Card>
  );
}
