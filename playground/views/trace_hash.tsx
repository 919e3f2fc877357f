/**
 * A button that computes the hash of the whole run's trace. The command line
 * prints the same hash, so users can check that a run is reproducible.
 */
import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { stringifyJson } from "../../lib/util/json.ts";
import { interventions, recipe } from "../page/model.ts";
import { computeRunHash } from "../page/run.ts";

/** Computes the hash on request, and shows it until the run changes. */
export function TraceHash(): VNode {
  /** The last hash, and the run that it belongs to. */
  const computed = useSignal<
    { run: string; hash: string | undefined } | undefined
  >(undefined);
  const isComputing = useSignal(false);
  const run = stringifyJson([recipe.value, interventions.value]);
  const compute = async () => {
    isComputing.value = true;
    computed.value = { run, hash: await computeRunHash() };
    isComputing.value = false;
  };
  const hash = computed.value?.run === run ? computed.value.hash : undefined;
  const shown = isComputing.value ? "…" : hash;
  return (
    <div class="row">
      <button type="button" class="button small" onClick={compute}>
        Trace hash
      </button>
      {shown !== undefined && <code data-testid="hash">{shown}</code>}
      <span class="soft">
        {recipe.value.source === undefined
          ? (
            <>
              <code>deno task sim --replay LINK</code> prints the same hash.
            </>
          )
          : "The command line doesn’t run code from links."}
      </span>
    </div>
  );
}
