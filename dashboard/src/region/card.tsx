// Shows the roles of the two regions, the replication between them, and the command to run next.
import type { Region } from "../api/types";
import { Command } from "../ui/copy";
import { bytes, duration } from "../ui/format";
import { Card, Facts, Mark, Time } from "../ui/parts";
import { REGION_ROLES, summarizeRegion } from "./state";

export function RegionCard({ region }: { region: Region }) {
  const { name, role, other, other_role, problem, unknown, streaming, lag_bytes, contact_age_seconds } = region;
  const { health, sentence, advice, command } = summarizeRegion(region);
  const failure = unknown ?? problem;
  const isOld = !unknown && Boolean(problem);
  return (
    <Card title="Region">
      <p>
        <Mark health={health} /> {sentence}
      </p>
      {failure && <p class="quiet">{failure}</p>}
      <div class="columns spaced">
        <Facts
          facts={[
            ["This region", `${name} (${REGION_ROLES[role]})`],
            ["Other region", `${other} (${(!failure && REGION_ROLES[other_role ?? ""]) || "role unknown"})`],
            ["Replication", failure ? "unknown" : streaming ? "streaming" : "not streaming"],
            // The positions of a superseded region belong to another timeline.
            [
              isOld ? "Lag at the last contact" : "Lag",
              !unknown && lag_bytes !== undefined && ![role, other_role].includes("superseded") && bytes(lag_bytes),
            ],
            [
              "Last contact",
              isOld && contact_age_seconds !== undefined && `${duration(contact_age_seconds * 1000)} ago`,
            ],
            ["Last replayed commit", !unknown && region.last_commit_at && <Time at={region.last_commit_at} />],
          ]}
        />
        <div class="stack">
          <p>{advice}</p>
          <Command line={command} />
        </div>
      </div>
    </Card>
  );
}
