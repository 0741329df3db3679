// Shows the Metrics tab: charts of one member's recent history.
import { useDocument, withQuery } from "../api/documents";
import type { MetricHistory, MetricSample } from "../api/types";
import { useDashboard } from "../shell/context";
import type { Route } from "../shell/route";
import { bytes, number } from "../ui/format";
import { Card, Notice, Page, Pending } from "../ui/parts";
import { MemberSelect, QuerySelect } from "../ui/select";
import { Chart, type Series, type Unit } from "./chart";

const POLL_MS = 5000;
const DEFAULT_MINUTES = 15;
const MIN_SPAN_SECONDS = 180;
/** A line is interrupted where this many samples are missing. */
const GAP_INTERVALS = 3;

const PERIODS: [string, string][] = [
  ["5", "Last 5 minutes"],
  ["", `Last ${DEFAULT_MINUTES} minutes`],
  ["60", "Last hour"],
];

const powers = (base: number, count: number) => Array.from({ length: count }, (_, power) => base ** power);
const COUNT: Unit = {
  format: number,
  steps: powers(10, 9).flatMap((one) => [one, 2 * one, 5 * one]),
  least: 4,
  axisWidth: 52,
};
const BYTES: Unit = { format: bytes, steps: powers(2, 56), least: 1024, axisWidth: 62 };
const BYTE_RATE: Unit = { ...BYTES, axisWidth: 74, format: (value) => `${bytes(value)}/s` };

/** Inserts an empty sample where the agent has recorded nothing, for example while it was stopped. */
function withGaps({ samples, interval_seconds }: MetricHistory): MetricSample[] {
  return samples.flatMap((sample, index) => {
    const before = Date.parse(samples[index - 1]?.time ?? sample.time);
    const isGap = Date.parse(sample.time) - before > GAP_INTERVALS * interval_seconds * 1000;
    return isGap ? [{ time: new Date(before + 1000).toISOString(), replication_lag_bytes: {} }, sample] : [sample];
  });
}

function Charts({ history, minutes }: { history: MetricHistory; minutes: number }) {
  const { cluster } = useDashboard();
  const samples = withGaps(history);
  const times = samples.map(({ time }) => Date.parse(time) / 1000);
  const end = times.at(-1) ?? Date.parse(cluster.time) / 1000;
  // A short history fills the chart.
  const start = Math.max(end - 60 * minutes, Math.min(end - MIN_SPAN_SECONDS, times[0] ?? end));
  const line = (label: string, pick: (sample: MetricSample) => number | undefined, isLimit = false): Series => ({
    label,
    values: samples.map((sample) => pick(sample) ?? null),
    isLimit,
  });
  const standbys = [...new Set(samples.flatMap((sample) => Object.keys(sample.replication_lag_bytes)))].sort();
  const charts: [string, Unit, Series[]][] = [
    ["Transactions per second", COUNT, [line("Commits and rollbacks", (one) => one.transactions_per_second)]],
    ["Connections", COUNT, [line("Open", (one) => one.connections), line("Limit", (one) => one.max_connections, true)]],
    ["Replication lag", BYTES, standbys.map((name) => line(name, (one) => one.replication_lag_bytes[name]))],
    ["WAL rate", BYTE_RATE, [line("Written", (one) => one.wal_bytes_per_second)]],
    ["Database size", BYTES, [line("All databases", (one) => one.database_size_bytes)]],
    [
      "Disk space",
      BYTES,
      [line("Used", (one) => one.disk_used_bytes), line("Capacity", (one) => one.disk_total_bytes, true)],
    ],
  ];
  return (
    <div class="columns">
      {charts.map(([title, unit, series]) => (
        <Card key={title} title={title}>
          {series.length === 0 ? (
            <p class="empty">No standby has reported its lag in this period.</p>
          ) : (
            <Chart title={title} times={times} range={[start, end]} series={series} unit={unit} />
          )}
        </Card>
      ))}
    </div>
  );
}

export function MetricsTab({ route }: { route: Route }) {
  const { leader } = useDashboard().cluster;
  const minutes = Number(route.query.get("minutes")) || DEFAULT_MINUTES;
  const path = withQuery("/v1/metrics/history", { member: route.query.get("member"), minutes: `${minutes}` });
  const { value, error } = useDocument<MetricHistory>(path, { everyMs: POLL_MS, version: leader });
  const choices = (
    <>
      <MemberSelect route={route} />
      <QuerySelect route={route} name="minutes" label="Period" options={PERIODS} />
    </>
  );
  return (
    <Page title="Metrics" actions={choices} stale={Boolean(error)}>
      {(error || !value) && <Pending error={error} />}
      {value?.error && <Notice health="warning">{value.error}</Notice>}
      {value && <Charts history={value} minutes={minutes} />}
      <p class="quiet">
        Transactions, connections and size are recorded from the time when the dashboard is opened until an hour after
        it is closed. For a longer history, use Prometheus with <a href="/metrics">/metrics</a>.
      </p>
    </Page>
  );
}
