// Shows the leader's latest key figures. Each of them links to the charts.
import { useDocument } from "../api/documents";
import type { MetricHistory } from "../api/types";
import { useDashboard } from "../shell/context";
import { link } from "../shell/route";
import { bytes, number } from "../ui/format";

const POLL_MS = 3000;
const NEARLY_FULL = 0.85;

interface Props {
  title: string;
  value?: number;
  limit?: number;
  format: (value: number) => string;
}

function Tile({ title, value, limit, format }: Props) {
  const share = value !== undefined && limit ? Math.min(1, value / limit) : undefined;
  return (
    <a class="card tile" href={link("metrics")}>
      <small>{title}</small>
      <span>
        <strong>{value === undefined ? "–" : format(value)}</strong>{" "}
        {limit !== undefined && <small class="nowrap">of {format(limit)}</small>}
      </span>
      {share !== undefined && (
        <progress aria-hidden="true" class={share > NEARLY_FULL ? "warning" : ""} value={share} />
      )}
    </a>
  );
}

export function Tiles() {
  const { leader } = useDashboard().cluster;
  const { value, error, status } = useDocument<MetricHistory>("/v1/metrics/history?minutes=1", {
    everyMs: POLL_MS,
    version: leader,
  });
  // The leader runs Patroni or an older release.
  if (status === 501) return null;
  const last = error ? undefined : value?.samples.at(-1);
  return (
    <div class="tiles">
      <Tile title="Transactions per second" value={last?.transactions_per_second} format={number} />
      <Tile title="Connections" value={last?.connections} limit={last?.max_connections} format={number} />
      <Tile title="Database size" value={last?.database_size_bytes} format={bytes} />
      <Tile title="Disk space used" value={last?.disk_used_bytes} limit={last?.disk_total_bytes} format={bytes} />
    </div>
  );
}
