// Copies text to the clipboard.
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Icon } from "./icons";

const CONFIRMATION_MS = 1500;

/** A page over plain HTTP has no navigator.clipboard, and the text on the page may be masked. */
function copy(text: string): boolean {
  const fill = (event: ClipboardEvent) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", fill);
  const copied = document.execCommand("copy");
  document.removeEventListener("copy", fill);
  return copied;
}

export function CopyButton(props: { text: string; label?: string; class: string; children?: ComponentChildren }) {
  const [copied, setCopied] = useState(false);
  useEffect(() => {
    const timer = copied ? window.setTimeout(setCopied, CONFIRMATION_MS, false) : 0;
    return () => clearTimeout(timer);
  }, [copied]);
  const { text, label, children } = props;
  return (
    <button type="button" class={props.class} aria-label={label} title={label} onClick={() => setCopied(copy(text))}>
      <Icon name={copied ? "check" : "copy"} />
      {children}
    </button>
  );
}

export function Command({ line, label = "Copy command" }: { line: string; label?: string }) {
  return (
    <div class="command">
      <code>{line}</code>
      <CopyButton text={line} label={label} class="plain" />
    </div>
  );
}
