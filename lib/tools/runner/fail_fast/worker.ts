/** The entry point of the thread that checks the history of a running test. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { createWorkload } from "../../../testing/maelstrom/workloads.ts";
import { joinParent } from "../../process/worker_thread.ts";
import { parseExact } from "../../../util/exact_json.ts";
import { isCertainFailure } from "../conclusion.ts";
import type { Update } from "./other_thread.ts";

/**
 * After a check, the thread rests this many times as long, so that the nodes
 * keep their CPU time.
 */
const REST_FACTOR = 10;

const history: HistoryEntry[] = [];
let isChanged = false;
let restsUntilMs = 0;

const send = joinParent<Update, true>(({ options, changes }) => {
  for (const { position, entry, resultJson } of changes) {
    const result = resultJson === undefined
      ? undefined
      : parseExact(resultJson);
    history[position] = { ...entry, result };
    isChanged = true;
  }
  const startMs = performance.now();
  if (!isChanged || startMs < restsUntilMs) return;
  isChanged = false;
  const workload = createWorkload(options.workload, options);
  if (isCertainFailure(workload, history, options.availability)) send(true);
  const endMs = performance.now();
  restsUntilMs = endMs + REST_FACTOR * (endMs - startMs);
});
