// Draws a time series with uPlot, with axes, a legend and a tooltip.
import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";

export interface Series {
  label: string;
  values: (number | null)[];
  /** A limit is drawn as a dashed line. */
  isLimit?: boolean;
}

export interface Unit {
  format: (value: number) => string;
  /** The distances between ticks from which the axis chooses. */
  steps: number[];
  /** The smallest upper end of the axis. */
  least: number;
  axisWidth: number;
}

interface Props {
  title: string;
  /** Seconds since 1970. */
  times: number[];
  range: [from: number, to: number];
  series: Series[];
  unit: Unit;
}

const HEIGHT = 160;
/** A canvas cannot use the variables of the style sheet. These colors are visible in both themes. */
const COLORS = ["#4a7df0", "#1fa572", "#d9831a", "#a869e0", "#1b9fb8", "#dd5f9a", "#8a8f2a"];
const LIMIT_COLOR = "#e0565b";
const GRID = { stroke: "#8890a030", width: 1 };

const colorOf = ({ isLimit }: Series, index: number) => (isLimit ? LIMIT_COLOR : COLORS[index % COLORS.length]);
const clock = (seconds: number, timeStyle: "short" | "medium") =>
  new Date(seconds * 1000).toLocaleTimeString([], { timeStyle });

function optionsOf(series: Series[], unit: Unit, host: HTMLElement, onCursor: (plot: uPlot) => void): uPlot.Options {
  const axis = {
    stroke: () => getComputedStyle(host).color,
    font: "12px system-ui, sans-serif",
    ticks: { show: false },
  };
  const isFilled = series.filter(({ isLimit }) => !isLimit).length === 1;
  return {
    width: host.clientWidth,
    height: HEIGHT,
    padding: [10, 26, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: { y: { range: (_plot, _min, max) => [0, Math.max(unit.least, (max ?? 0) * 1.1)] } },
    axes: [
      {
        ...axis,
        size: 28,
        space: 80,
        incrs: [60, 120, 300, 600, 900, 1800],
        grid: { show: false },
        values: (_plot, ticks) => ticks.map((tick) => clock(tick, "short")),
      },
      {
        ...axis,
        size: unit.axisWidth,
        grid: GRID,
        incrs: unit.steps,
        values: (_plot, ticks) => ticks.map(unit.format),
      },
    ],
    series: [
      {},
      ...series.map((one, index) => ({
        stroke: colorOf(one, index),
        fill: isFilled && !one.isLimit ? `${colorOf(one, index)}22` : undefined,
        width: one.isLimit ? 1 : 2,
        dash: one.isLimit ? [5, 5] : undefined,
        points: { show: false },
      })),
    ],
    hooks: { setCursor: [onCursor] },
  };
}

export function Chart({ title, times, range, series, unit }: Props) {
  const host = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const [cursor, setCursor] = useState<{ index: number; left: number }>();
  const labels = series.map(({ label }) => label).join();
  useEffect(() => {
    const element = host.current;
    if (!element) return;
    const onCursor = ({ cursor: { idx, left = -1 }, over }: uPlot) =>
      setCursor(typeof idx === "number" && left >= 0 ? { index: idx, left: left + over.offsetLeft } : undefined);
    const created = new uPlot(optionsOf(series, unit, element, onCursor), [[], ...series.map(() => [])], element);
    const observer = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: HEIGHT }));
    observer.observe(element);
    plot.current = created;
    return () => {
      observer.disconnect();
      created.destroy();
    };
  }, [labels, unit]);
  // The canvas must be drawn again when the user or the system changes the theme.
  const [, setDark] = useState(false);
  useEffect(() => {
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    scheme.onchange = () => setDark(scheme.matches);
    return () => {
      scheme.onchange = null;
    };
  }, []);
  const { color } = getComputedStyle(document.body);
  useEffect(() => {
    plot.current?.setData([times, ...series.map(({ values }) => values)], false);
    plot.current?.setScale("x", { min: range[0], max: range[1] });
  }, [labels, unit, color, times.join(), range.join()]);

  const text = (value?: number | null) => (typeof value === "number" ? unit.format(value) : "no data");
  const entries = (index: number) =>
    series.map((one, position) => (
      <li key={one.label}>
        <i style={{ background: colorOf(one, position) }} /> {one.label} <strong>{text(one.values.at(index))}</strong>
      </li>
    ));
  const peak = Math.max(0, ...series.flatMap(({ values, isLimit }) => (isLimit ? [] : values.map((one) => one ?? 0))));
  const isRight = cursor && cursor.left > (host.current?.clientWidth ?? 0) / 2;
  return (
    <>
      <ul class="series">{entries(-1)}</ul>
      <div class="chart">
        <div ref={host} role="img" aria-label={`${title} over time. The peak is ${text(peak)}.`} />
        {cursor && (
          <div role="tooltip" class={isRight ? "before" : ""} style={{ left: `${cursor.left}px` }}>
            {clock(times[cursor.index] ?? 0, "medium")}
            <ul class="series">{entries(cursor.index)}</ul>
          </div>
        )}
      </div>
    </>
  );
}
