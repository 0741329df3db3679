// Draws the arrows between the nodes of the diagram. The text of the nodes has the same information.
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";

/** Each end is the attribute `data-node` of an element. */
export type Edge = [from: string, to: string, kind: "writes" | "replication", isInterrupted: boolean];

/** The distance between a node and the horizontal part of an arrow. */
const OFFSET = 16;
const HALF_GAP = 6;

/** Returns an SVG path for each edge, or none if a layer has wrapped, because arrows would then cross nodes. */
function route(root: HTMLElement, edges: Edge[]): [style: string, path: string][] {
  const tops = (list: Element) => new Set([...list.children].map((node) => (node as HTMLElement).offsetTop));
  if ([...root.querySelectorAll(".nodes:has([data-node])")].some((list) => tops(list).size > 1)) return [];
  const origin = root.getBoundingClientRect();
  const boxes = new Map(
    [...root.querySelectorAll<HTMLElement>("[data-node]")].map((node) => {
      const { left, width, top, bottom } = node.getBoundingClientRect();
      const x = Math.round(left + width / 2 - origin.left);
      return [
        node.dataset.node,
        {
          x,
          left: Math.round(left - origin.left),
          top: Math.round(top - origin.top),
          bottom: Math.round(bottom - origin.top),
        },
      ];
    }),
  );
  return edges.flatMap(([from, to, kind, isInterrupted]): [string, string][] => {
    const [a, b] = [boxes.get(from), boxes.get(to)];
    if (!a || !b) return [];
    const style = isInterrupted ? "interrupted" : kind;
    const start = `M${a.x} ${a.bottom}`;
    // An arrow that skips a layer runs along the left side of its target's column.
    const detour = b.top - a.bottom > 4 * OFFSET ? `v${OFFSET}H${b.left - HALF_GAP}` : "";
    if (kind === "writes") return [[style, `${start}${detour}V${b.top - OFFSET}H${b.x}V${b.top - 1}m-4-5l4 5 4-5`]];
    // An arrow ends off center, so that a cascading standby has separate arrows in and out.
    const x = b.x + Math.sign(a.x - b.x) * OFFSET;
    return [[style, `${start}v${OFFSET}H${x}V${b.bottom + 1}m-4 5l4-5 4 5`]];
  });
}

export function Edges({ edges, children }: { edges: Edge[]; children: ComponentChildren }) {
  const root = useRef<HTMLDivElement>(null);
  const [paths, setPaths] = useState<[string, string][]>([]);
  const [, setWidth] = useState(0);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(entry?.contentRect.width ?? 0));
    if (root.current) observer.observe(root.current);
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(() => {
    const routed = root.current ? route(root.current, edges) : [];
    if (routed.join() !== paths.join()) setPaths(routed);
  });
  return (
    <div class="diagram" ref={root}>
      <svg class="edges" aria-hidden="true">
        {paths.map(([kind, path]) => (
          <path key={path} class={kind} d={path} />
        ))}
      </svg>
      {children}
    </div>
  );
}
