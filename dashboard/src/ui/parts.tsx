// Contains the small components that all tabs share.
import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef } from "preact/hooks";
import type { Health } from "../api/types";
import type { Route } from "../shell/route";
import { Icon } from "./icons";

export type Tone = Health | "busy" | "pending";

interface Titled {
  title: string;
  actions?: ComponentChildren;
  children: ComponentChildren;
}

export function Time({ at }: { at: string }) {
  const date = new Date(at);
  return (
    <time dateTime={at} title={at}>
      {Number.isNaN(date.getTime()) ? at : date.toLocaleString([], { dateStyle: "medium", timeStyle: "medium" })}
    </time>
  );
}

/** The mark shows health by its shape as well as by its color. */
export function Mark({ health }: { health: Tone }) {
  return <span class={`mark ${health}`} role="img" aria-label={health === "busy" ? "in progress" : health} />;
}

/** @param stale whether the content is out of date, because the last request has failed. */
export function Page({ title, actions, stale, children }: Titled & { stale?: boolean }) {
  return (
    <div class={stale ? "page stale" : "page"}>
      <div class="row">
        <h1>{title}</h1>
        <div class="buttons">{actions}</div>
      </div>
      {children}
    </div>
  );
}

export function Card({ title, actions, children }: Titled) {
  return (
    <section class="card" aria-label={title}>
      <div class="row">
        <h2>{title}</h2>
        {actions && <div class="buttons">{actions}</div>}
      </div>
      {children}
    </section>
  );
}

/** States the condition of something in one sentence. */
export function Banner(props: { health: Tone; sentence: string; children?: ComponentChildren }) {
  return (
    <div class={`banner ${props.health}`}>
      <Mark health={props.health} />
      <div>
        <p class="sentence" role="status">
          {props.sentence}
        </p>
        {props.children}
      </div>
    </div>
  );
}

export function Notice({ health, children }: { health: Tone; children: ComponentChildren }) {
  return (
    <div class={`notice ${health}`} role={health === "critical" ? "alert" : "status"}>
      <Mark health={health} />
      <div class="grow">{children}</div>
    </div>
  );
}

/** Replaces a document that has not been read. */
export function Pending({ error }: { error?: string }) {
  return error ? (
    <Notice health="critical">{error}</Notice>
  ) : (
    <p class="empty" role="status">
      Loading…
    </p>
  );
}

/** Lists the facts that have a value. */
export function Facts({ facts }: { facts: [name: string, value: ComponentChildren][] }) {
  return (
    <dl class="facts">
      {facts
        .filter(([, value]) => value || value === 0)
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}

export function Details({ summary, children }: { summary: string; children: ComponentChildren }) {
  return (
    <details>
      <summary>{summary}</summary>
      <div class="stack">{children}</div>
    </details>
  );
}

/** Links to the views of one tab. `views` has the title of each view. */
export function Views(props: { route: Route; views: Record<string, string>; href: (view: string) => string }) {
  const current = Object.hasOwn(props.views, props.route.view) ? props.route.view : "";
  return (
    <nav class="segments" aria-label="Views">
      {Object.entries(props.views).map(([view, title]) => (
        <a key={view} href={props.href(view)} aria-current={view === current && "page"}>
          {title}
        </a>
      ))}
    </nav>
  );
}

export function Dialog({ title, onClose, children }: Titled & { onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    dialog.current?.showModal();
    dialog.current?.querySelector<HTMLElement>("input, select, textarea")?.focus();
  }, []);
  return (
    <dialog ref={dialog} onClose={onClose} aria-labelledby={id}>
      <div class="stack">
        <div class="row title">
          <h2 id={id}>{title}</h2>
          <button type="button" class="plain" aria-label="Close" onClick={() => dialog.current?.close()}>
            <Icon name="close" />
          </button>
        </div>
        {children}
      </div>
    </dialog>
  );
}
