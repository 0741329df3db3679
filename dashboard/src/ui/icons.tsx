// Draws the icons, which are strokes on a grid of 24 by 24.

const PATHS = {
  overview: "M9 3h6v6H9zM3 15h6v6H3zM15 15h6v6h-6zM12 9v3M6 15v-3h12v3",
  metrics: "M3 3v18h18M7 15l4-5 4 3 5-7",
  health: "M3 12h4l3-7 4 14 3-7h4",
  queries: "M3 4h18v16H3zM7 9l3 3-3 3M13 15h4",
  databases: "M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0",
  backups: "M3.5 13a8.6 8.6 0 1 0 1.5-6M4 3v5h5M12 8v4l3 2",
  scale: "M14 4h6v6M20 4l-7 7M10 4H4v16h16v-6M4 13h7v7",
  settings: "M4 6h9m4 0h3M4 12h3m4 0h9M4 18h11m4 0h1M13 4v4M7 10v4M15 16v4",
  access: "M8 12a4 4 0 1 0 0 8 4 4 0 0 0 0-8M11 13l9-9M16 8l3 3",
  more: "M5 12h.5M12 12h.5M19 12h.5",
  chevron: "M7 10l5 5 5-5",
  close: "M6 6l12 12M18 6L6 18",
  copy: "M9 9h11v11H9zM5 15H4V4h11v1",
  check: "M5 13l4 4L19 7",
  theme: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18v18M12 8h7M12 12h9M12 16h7",
  lock: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4",
};

export type IconName = keyof typeof PATHS;

export function Icon({ name }: { name: IconName }) {
  return (
    <svg class={`icon icon-${name}`} viewBox="0 0 24 24" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
