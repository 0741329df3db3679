// Edits the whole dynamic configuration as JSON, including the settings that the form does not have.

import { useState } from "preact/hooks";
import type { Config } from "../api/types";
import { useMay } from "../shell/roles";
import { difference, isObject, parseJson } from "./patch";
import { ReviewBar } from "./review";

export function JsonEditor({ config }: { config: Config }) {
  // The text is compared with the configuration from which it began, so that it does not revert concurrent changes.
  const [draft, setDraft] = useState<{ before: Config; text: string }>();
  const { before, text } = draft ?? { before: config, text: JSON.stringify(config, null, 2) };
  const after = parseJson(text);
  const mayEdit = useMay("admin");
  return (
    <>
      <div class="card">
        <label>
          Configuration, as JSON
          <textarea
            rows={26}
            readOnly={!mayEdit}
            spellcheck={false}
            value={text}
            onInput={(event) => setDraft({ before, text: event.currentTarget.value })}
          />
        </label>
      </div>
      <ReviewBar
        config={config}
        patch={isObject(after) ? difference(before, after) : {}}
        problem={isObject(after) ? undefined : "The text is not a JSON object."}
        onDiscard={() => setDraft(undefined)}
      />
    </>
  );
}
