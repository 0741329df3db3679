// Composes the commands that restore the cluster to a chosen time. The dashboard does not run them.
import { useState } from "preact/hooks";
import { shellLine } from "../actions/action";
import type { BackupOverview } from "../api/types";
import { useDashboard, useReadOnlyRegion } from "../shell/context";
import { Command } from "../ui/copy";
import { Card, Mark } from "../ui/parts";
import type { Repository } from "./repository";

/** Returns the value of a datetime-local input, which is in the browser's time zone. */
function localTime(ms: number): string {
  return new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
}

/** A restore first archives the current segment, so an intact archive extends to the present. */
function isRestorable({ window, recoverable }: BackupOverview, at: number, now: number): boolean {
  return window.some(
    ({ from, to }, index) =>
      at >= Date.parse(from) && at <= (recoverable && index === window.length - 1 ? now : Date.parse(to)),
  );
}

interface Props {
  repository: Repository;
  overview: BackupOverview;
  /** The end of the last restorable period, which is the initial target. */
  end: string;
  now: number;
}

export function Restore({ repository: { options }, overview, end, now }: Props) {
  const { region } = useDashboard();
  const [input, setInput] = useState(() => localTime(Date.parse(end)));
  const at = Date.parse(input);
  // A read-only region cannot archive the current segment.
  const latest = useReadOnlyRegion() ? Date.parse(end) : now;
  const target = isRestorable(overview, at, latest) && new Date(at).toISOString().replace(".000Z", "Z");
  return (
    <Card title="Restore">
      <label>
        Time to restore, in the time zone of this browser
        <input
          type="datetime-local"
          step={1}
          defaultValue={input}
          onInput={(event) => setInput(event.currentTarget.value)}
        />
      </label>
      <p role="status">
        {!target && (
          <>
            <Mark health="warning" /> Enter a time within a restorable period.
          </>
        )}
      </p>
      {target && (
        <>
          <p>
            To copy lost data back, start a temporary read-only server next to the cluster. Run this on a node, and
            repeat it with a later time to move that server forward:
          </p>
          <Command
            line={shellLine(["restore", ...options, "--to-dir", "/var/tmp/rescue", "--read-only", "--at", target])}
          />
          {region ? (
            <p class="quiet">
              The whole cluster cannot be rolled back while it is linked with the region {region.other}.
            </p>
          ) : (
            <>
              <p>To roll the whole cluster back, which interrupts all clients, run this instead:</p>
              <Command line={shellLine(["restore", ...options, "--in-place", "--at", target])} />
            </>
          )}
        </>
      )}
    </Card>
  );
}
