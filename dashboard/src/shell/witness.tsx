// Replaces the dashboard on a witness, which has none, with links to the database nodes.
import { useDocument } from "../api/documents";
import type { ClusterDocument } from "../api/types";
import { Notice, Pending } from "../ui/parts";

/** @param problem why the agent serves no overview. It is shown unless this node is a witness. */
export function WitnessLinks({ problem }: { problem?: string }) {
  const { value, error } = useDocument<ClusterDocument>("/cluster");
  if (!value?.witnesses?.some(({ name }) => name === value.tamada.member))
    return <Pending error={value || error ? problem : undefined} />;
  return (
    <Notice health="info">
      <p>
        {value.tamada.member} is a witness of the cluster {value.scope}. Open the dashboard on a database node:
      </p>
      <p class="buttons">
        {value.members.map(({ name, api_url }) => {
          const origin = /^https?:\/\/[^/]+/.exec(api_url ?? "")?.[0];
          return (
            origin && (
              <a key={name} class="button" href={`${origin}/ui`}>
                {name}
              </a>
            )
          );
        })}
      </p>
    </Notice>
  );
}
