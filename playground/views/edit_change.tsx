/** The form for a change that the user made: its time, and what it does. */
import { useSignal } from "@preact/signals";
import type { Intervention } from "../../lib/testing/sim/mod.ts";
import { interventions } from "../page/model.ts";
import { changeInterventions } from "../page/intervene.ts";

/** Returns the interventions with another one instead of one of them, in the order of their times. */
function replaced(number: number, next: Intervention): Intervention[] {
  const others = interventions.value.toSpliced(number, 1);
  const { atMs } = next;
  const old = interventions.value[number]!;
  if (atMs === undefined || atMs === old.atMs) {
    return others.toSpliced(number, 0, next);
  }
  const later = others.findIndex((one) => (one.atMs ?? 0) > atMs);
  return others.toSpliced(later === -1 ? others.length : later, 0, next);
}

export function EditChange({ number, close }: {
  /** The number of the change in the list. */
  number: number;
  close: () => void;
}) {
  const { step, atMs, ...action } = interventions.value[number]!;
  const time = useSignal(atMs === undefined ? "" : String(atMs));
  const text = useSignal(JSON.stringify(action));
  const wrong = useSignal("");
  const save = async () => {
    wrong.value = "";
    const isMoved = time.value !== "" && Number(time.value) !== atMs;
    let next: Intervention;
    try {
      next = {
        ...(isMoved ? { atMs: Number(time.value) } : { step, atMs }),
        ...JSON.parse(text.value),
      };
    } catch (error) {
      wrong.value = `This is not JSON: ${(error as Error).message}`;
      return;
    }
    if (await changeInterventions(replaced(number, next))) close();
  };
  return (
    <form
      class="stack wide"
      style={{ flex: 1 }}
      onSubmit={(event) => {
        event.preventDefault();
        save();
      }}
    >
      <label class="stacked">
        Time, ms
        <input
          type="number"
          min={0}
          step="any"
          value={time}
          onInput={(event) => time.value = event.currentTarget.value}
        />
      </label>
      <label class="stacked">
        The change as JSON
        <textarea
          rows={3}
          value={text}
          onInput={(event) => text.value = event.currentTarget.value}
        />
      </label>
      {wrong.value && <p class="error" role="alert">{wrong}</p>}
      <span class="row">
        <button type="submit" class="button small primary">Save</button>
        <button type="button" class="button small" onClick={close}>
          Cancel
        </button>
      </span>
    </form>
  );
}
