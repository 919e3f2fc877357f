/** The list of the user's changes to the run, which can be edited. */
import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { stringifyJson } from "../../lib/util/json.ts";
import type { Intervention } from "../../lib/testing/sim/mod.ts";
import { changeInterventions, undo } from "../page/intervene.ts";
import { formatMs } from "../page/format_ms.ts";
import {
  busy,
  interventions,
  panels,
  recipe,
  textFrame,
  undoStack,
} from "../page/model.ts";
import { isReplaced, withoutChange } from "../page/replaced_changes.ts";
import { seek } from "../page/run.ts";
import { activeUntil } from "../runs.ts";
import { describeChange, describeMoment } from "./change_text.ts";
import { EditChange } from "./edit_change.tsx";
import { classNames } from "./elements.ts";
import { unbroken } from "./unbroken.ts";

/** Lists the user's changes, with buttons to edit, remove and undo them. */
export function Changes(): VNode | null {
  const changes = interventions.value;
  if (changes.length === 0 && undoStack.value.length === 0) return null;
  const faultsEndMs = activeUntil(recipe.value.options);
  const areFaultsOver = (textFrame.value?.nowMs ?? 0) > faultsEndMs;
  return (
    <section class="stack" aria-labelledby="changes-title">
      <header class="row">
        <h3 id="changes-title">Changes</h3>
        <button
          type="button"
          class="button small quiet end"
          disabled={busy}
          onClick={undo}
        >
          {changes.length > 0 ? "Undo the last" : "Bring them back"}
        </button>
        {changes.length > 0 && (
          <button
            type="button"
            class="button small quiet"
            disabled={busy}
            onClick={() => changeInterventions([])}
          >
            Undo all
          </button>
        )}
      </header>
      <ol class="list" aria-label="Changes">
        {changes.map((change, index) => (
          <Item
            key={`${index} ${stringifyJson(change)}`}
            change={change}
            index={index}
          />
        ))}
      </ol>
      {areFaultsOver && (
        <p class="soft">
          At{" "}
          {formatMs(faultsEndMs)}, the time for faults was over: all nodes were
          started and connected again.
        </p>
      )}
    </section>
  );
}

/** Goes to the moment of an intervention. */
export function goToChange({ atMs, step = 0 }: Intervention): Promise<void> {
  return seek(atMs === undefined ? { step } : { atMs });
}

/** A change, and its position in the list. */
interface ListedChange {
  change: Intervention;
  index: number;
}

function Item({ change, index }: ListedChange): VNode {
  const isEditing = useSignal(false);
  const outcome = panels.value?.interventions[index]?.outcome;
  return (
    <li
      hidden={isReplaced(change, interventions.value[index + 1])}
      class={classNames({
        none: outcome === "without effect",
        done: outcome === "done",
      })}
    >
      {isEditing.value
        ? (
          <EditChange
            change={change}
            index={index}
            close={() => isEditing.value = false}
          />
        )
        : (
          <Summary
            change={change}
            index={index}
            edit={() => isEditing.value = true}
          />
        )}
    </li>
  );
}

function Summary(
  { change, index, edit }: ListedChange & { edit: () => void },
): VNode {
  const affectedMessage = panels.value?.changed[index];
  const text = describeChange(change, affectedMessage);
  const { outcome, why } = panels.value?.interventions[index] ?? {};
  // If the change is a client's request, this tells how it was answered.
  const request = panels.value?.asked.find(({ number }) => number === index);
  const remove = () =>
    changeInterventions(withoutChange(interventions.value, index));
  return (
    <>
      <span>
        <button
          type="button"
          class="do"
          title="Go to this moment"
          onClick={() => goToChange(change)}
        >
          {describeMoment(change)}
        </button>{" "}
        {unbroken(text)}
        {outcome === "to come" && <span class="soft">, not yet</span>}
        {request?.text && <span class="soft">, {request.text}</span>}
        {why && <span class="error">, without effect: {why}</span>}
      </span>
      <span class="row">
        <button
          type="button"
          class="button small quiet"
          aria-label={`Edit: ${text}`}
          onClick={edit}
        >
          Edit
        </button>
        <button
          type="button"
          class="button small quiet"
          aria-label={`Remove: ${text}`}
          disabled={busy}
          onClick={remove}
        >
          Remove
        </button>
      </span>
    </>
  );
}
