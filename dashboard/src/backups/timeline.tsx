// Draws the restorable periods, the gaps and the backups on a time axis that ends at the present.
import type { BackupOverview } from "../api/types";
import { Time } from "../ui/parts";

const MIN_SPAN_MS = 60_000;

/** A gap lasts until the next restorable period begins. Without one, it lasts until now. */
function gapEnd({ window }: BackupOverview, after: string): string | undefined {
  return window.find(({ from }) => Date.parse(from) >= Date.parse(after))?.from;
}

export function Timeline({ overview, now }: { overview: BackupOverview; now: number }) {
  const { window, gaps, backups } = overview;
  // A kept backup can be years old, and would squeeze the other periods into one pixel.
  const earliest = Math.min(
    now - MIN_SPAN_MS,
    ...window.map(({ from }) => Date.parse(from)),
    ...backups.map(({ finished_at }) => Date.parse(finished_at)),
  );
  const recent = backups.find(({ keep }) => !keep) ?? backups.at(-1);
  const start = Math.max(
    earliest,
    Math.min(now - 2000 * overview.retention_seconds, recent ? Date.parse(recent.finished_at) : now),
  );
  const percent = (at?: string) =>
    at ? Math.max(0, Math.min(100, (100 * (Date.parse(at) - start)) / (now - start))) : 100;
  const span = (from: string, to?: string) => ({ left: `${percent(from)}%`, width: `${percent(to) - percent(from)}%` });
  const isShown = (at: string) => Date.parse(at) >= start;
  const entries = [
    ...window.map(({ from, to, timeline }) => ({
      kind: "period",
      from,
      to,
      text: `Restorable along timeline ${timeline}`,
    })),
    ...gaps.map(({ after, first_segment, last_segment }) => ({
      kind: "gap",
      from: after,
      to: gapEnd(overview, after),
      text: `Not restorable, because the WAL from ${first_segment} to ${last_segment} is missing`,
    })),
  ].sort((a, b) => Date.parse(a.from) - Date.parse(b.from));
  return (
    <>
      <div class="timeline" role="img" aria-label="A chart of the periods and the backups that are listed below">
        {entries
          .filter(({ to }) => !to || isShown(to))
          .map(({ kind, from, to, text }) => (
            <i key={kind + from} class={kind} style={span(from, to)} title={text} />
          ))}
        {backups
          .filter(({ finished_at }) => isShown(finished_at))
          .map(({ label, type, finished_at }) => (
            <i
              key={label}
              class={type === "full" ? "full" : "diff"}
              style={{ left: `${percent(finished_at)}%` }}
              title={label}
            />
          ))}
      </div>
      <p class="row quiet">
        <Time at={new Date(start).toISOString()} />
        <span>now</span>
      </p>
      <p class="buttons legend" aria-hidden="true">
        <span>
          <i class="period" /> restorable
        </span>
        <span>
          <i class="gap" /> gap
        </span>
        <span>
          <i class="full" /> full backup
        </span>
        <span>
          <i class="diff" /> differential backup
        </span>
      </p>
      <ol class="periods">
        {entries.map(({ kind, from, to, text }) => (
          <li key={kind + from}>
            <span>
              <Time at={from} /> to {to ? <Time at={to} /> : "now"}
            </span>
            <div class="legend">
              <i class={kind} /> {text}
            </div>
          </li>
        ))}
      </ol>
    </>
  );
}
