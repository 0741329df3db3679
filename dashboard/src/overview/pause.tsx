// Asks for how long and why the cluster is paused.
import { useState } from "preact/hooks";
import { pause } from "../actions/cluster";
import { ActionForm } from "../actions/form";

export function PauseForm() {
  const [minutes, setMinutes] = useState(60);
  const [reason, setReason] = useState("");
  return (
    <ActionForm action={(cluster) => pause(cluster, minutes, reason.trim())}>
      <label>
        Resume automatically after
        <select value={minutes} onChange={(event) => setMinutes(Number(event.currentTarget.value))}>
          {[15, 60, 240, 1440].map((one) => (
            <option key={one} value={one}>
              {one < 60 ? `${one} min` : `${one / 60} h`}
            </option>
          ))}
        </select>
      </label>
      <label>
        Reason
        <input value={reason} onInput={(event) => setReason(event.currentTarget.value)} />
      </label>
    </ActionForm>
  );
}
