// Shows a button that opens a menu. The arrow keys move within the menu, and Escape closes it.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Icon } from "./icons";

interface Props {
  /** The accessible name of the button. */
  label: string;
  /** The content of the button; by default three dots. */
  button?: ComponentChildren;
  class?: string;
  /** The items, which are rendered only while the menu is open. */
  children: ComponentChildren;
}

export function Menu({ label, button, class: style = button ? "" : "plain", children }: Props) {
  const [isOpen, setOpen] = useState(false);
  const root = useRef<HTMLDivElement>(null);
  const trigger = useRef<HTMLButtonElement>(null);
  const items = () => [...(root.current?.querySelectorAll<HTMLElement>("[role^=menuitem]") ?? [])];
  // A dialog returns the focus to the element that had it before, so the button takes it before an item acts.
  const focusTrigger = () => trigger.current?.focus();
  const close = () => setOpen(false);
  useLayoutEffect(() => {
    if (!isOpen) return;
    items()[0]?.focus();
    const closeOutside = ({ target }: Event) => root.current?.contains(target as Node) || setOpen(false);
    const navigate = (event: KeyboardEvent) => {
      const all = items();
      const at = all.indexOf(document.activeElement as HTMLElement);
      const next = { ArrowDown: (at + 1) % all.length, ArrowUp: Math.max(0, at) - 1, Home: 0, End: -1 }[event.key];
      if (event.key === "Escape") {
        focusTrigger();
        close();
      } else if (next === undefined) return;
      else all.at(next)?.focus();
      event.preventDefault();
    };
    const listening = new AbortController();
    document.addEventListener("pointerdown", closeOutside, listening);
    document.addEventListener("focusin", closeOutside, listening);
    document.addEventListener("keydown", navigate, listening);
    return () => listening.abort();
  }, [isOpen]);
  return (
    <div class="menu" ref={root}>
      <button
        type="button"
        ref={trigger}
        class={style}
        aria-label={label}
        aria-haspopup="menu"
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        {button}
        <Icon name={button ? "chevron" : "more"} />
      </button>
      {isOpen && (
        // biome-ignore lint/a11y/useKeyWithClickEvents: The items are buttons and links, whose clicks bubble up to here.
        <div role="menu" aria-label={label} onClickCapture={focusTrigger} onClick={close}>
          {children}
        </div>
      )}
    </div>
  );
}

export function MenuItem(props: { onSelect: () => void; destructive?: boolean; children: ComponentChildren }) {
  return (
    <button
      type="button"
      role="menuitem"
      tabIndex={-1}
      class={props.destructive ? "danger" : ""}
      onClick={props.onSelect}
    >
      {props.children}
    </button>
  );
}

export function MenuLink({ href, children }: { href: string; children: ComponentChildren }) {
  return (
    <a role="menuitem" tabIndex={-1} href={href}>
      {children}
    </a>
  );
}
