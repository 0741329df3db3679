// Shows what a topology costs, and what a change adds or frees.
import type { Cost, TopologyPlan } from "../api/types";
import { bytes, duration } from "../ui/format";

/** The currency is configured as free text, and need not be an ISO code. */
export function money(amount: number, currency: string): string {
  return /^[A-Z]{3}$/.test(currency)
    ? amount.toLocaleString("en", { style: "currency", currency })
    : `${amount.toFixed(2)} ${currency}`;
}

const signed = (value: number, format: (value: number) => string) =>
  value === 0 ? "no change" : `${value > 0 ? "+" : "−"}${format(Math.abs(value))}`;

export function Resources({ plan }: { plan: TopologyPlan }) {
  const { cost, cost_difference, memory_bytes, disk_bytes, estimated_seconds } = plan;
  const figures = [
    ["Monthly cost", cost && signed(cost_difference ?? 0, (amount) => money(amount, cost.currency))],
    ["Memory", signed(memory_bytes, bytes)],
    ["Disk", signed(disk_bytes, bytes)],
    ["Duration", `about ${duration(estimated_seconds * 1000)}`],
  ];
  return (
    <dl class="figures">
      {figures
        .filter(([, value]) => value)
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}

export function Breakdown({ cost: { items, total, currency } }: { cost: Cost }) {
  return (
    <dl class="facts">
      {items.map(({ name, quantity, amount }) => (
        <div key={name}>
          <dt>
            {quantity} × {name}
          </dt>
          <dd>{money(amount, currency)}</dd>
        </div>
      ))}
      <div class="total">
        <dt>Total per month</dt>
        <dd>{money(total, currency)}</dd>
      </div>
    </dl>
  );
}
