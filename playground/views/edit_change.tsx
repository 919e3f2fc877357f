/**
 * The form in which the user edits an earlier change to the run: its time, and
 * its action as JSON.
 */
import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import type { Intervention } from "../../lib/testing/sim/mod.ts";
import { errorMessage } from "../../lib/util/describe_error.ts";
import { parseJson, stringifyJson } from "../../lib/util/json.ts";
import { changeInterventions } from "../page/intervene.ts";
import { interventions } from "../page/model.ts";
import { submitting } from "./elements.ts";

/**
 * Returns the list with the change at `index` replaced. A change with a new
 * time moves behind all changes up to that time, so that the list stays in
 * order.
 */
function replaceChange(
  changes: readonly Intervention[],
  index: number,
  replacement: Intervention,
): Intervention[] {
  const { atMs } = replacement;
  if (atMs === undefined || atMs === changes[index]?.atMs) {
    return changes.with(index, replacement);
  }
  const others = changes.toSpliced(index, 1);
  const later = others.findIndex((other) => (other.atMs ?? 0) > atMs);
  return others.toSpliced(later === -1 ? others.length : later, 0, replacement);
}

/**
 * Edits one change. Saving repeats the run with it, and calls `close` if that
 * succeeds.
 */
export function EditChange({ change, index, close }: {
  change: Intervention;
  /** The position of the change in the list. */
  index: number;
  close: () => void;
}): VNode {
  const { step, atMs, ...action } = change;
  const time = useSignal(atMs === undefined ? "" : String(atMs));
  const text = useSignal(stringifyJson(action));
  const problem = useSignal("");
  const save = async () => {
    problem.value = "";
    const isMoved = time.value !== "" && Number(time.value) !== atMs;
    const moment = isMoved ? { atMs: Number(time.value) } : { step, atMs };
    let edited: Intervention;
    try {
      edited = { ...moment, ...parseJson(text.value) };
    } catch (error) {
      problem.value = `This is not JSON: ${errorMessage(error)}`;
      return;
    }
    const changes = replaceChange(interventions.value, index, edited);
    if (await changeInterventions(changes)) close();
  };
  return (
    <form class="stack wide" style={{ flex: 1 }} onSubmit={submitting(save)}>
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
      {problem.value && <p class="error" role="alert">{problem}</p>}
      <span class="row">
        <button type="submit" class="button small primary">Save</button>
        <button type="button" class="button small" onClick={close}>
          Cancel
        </button>
      </span>
    </form>
  );
}
