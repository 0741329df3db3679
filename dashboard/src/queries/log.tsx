// Shows log entries, the newest last. The view follows new entries until the user scrolls up.
import { useLayoutEffect, useRef } from "preact/hooks";
import type { LogExcerpt } from "../api/types";
import { Notice } from "../ui/parts";

const END_TOLERANCE_PX = 8;

export function Log({ entries, more, note }: LogExcerpt) {
  const box = useRef<HTMLDivElement>(null);
  const follows = useRef(true);
  useLayoutEffect(() => {
    if (follows.current) box.current?.scrollTo(0, box.current.scrollHeight);
  }, [entries]);
  function onScroll({ currentTarget }: { currentTarget: HTMLElement }) {
    const { scrollTop, clientHeight, scrollHeight } = currentTarget;
    follows.current = scrollTop + clientHeight > scrollHeight - END_TOLERANCE_PX;
  }
  return (
    <>
      {note && <Notice health="info">{note}</Notice>}
      {entries.length === 0 ? (
        <p class="empty">No log entry matches.</p>
      ) : (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: The keyboard must be able to scroll the log.
        <div tabIndex={0} ref={box} class="log" role="log" aria-live="off" aria-label="Log entries" onScroll={onScroll}>
          {entries.map(({ level, text }, index) => (
            <p key={index} class={`level-${level}`}>
              {text}
            </p>
          ))}
        </div>
      )}
      {more && (
        <p class="quiet">These are the newest {entries.length} matching entries. Use the filter to find older ones.</p>
      )}
    </>
  );
}
