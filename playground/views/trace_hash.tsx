/** The hash of the whole run, which the command line prints as well. */
import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { interventions, recipe } from "../page/model.ts";
import { wholeHash } from "../page/run.ts";

export function TraceHash(): VNode {
  /** The last hash, and the run that it belongs to. */
  const known = useSignal<
    { run: string; hash: string | undefined } | undefined
  >(undefined);
  const isComputing = useSignal(false);
  const run = JSON.stringify([recipe.value, interventions.value]);
  const compute = async () => {
    isComputing.value = true;
    known.value = { run, hash: await wholeHash() };
    isComputing.value = false;
  };
  const hash = known.value?.run === run ? known.value.hash : undefined;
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
