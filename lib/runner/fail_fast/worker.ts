/** The entry point of the thread that checks the history of a running test. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { createWorkload } from "../../maelstrom/workloads.ts";
import { joinParent } from "../../process/worker_thread.ts";
import { parseExact } from "../../util/exact_json.ts";
import { isCertainFailure } from "../conclusion.ts";
import type { Answer, Question } from "./checker_thread.ts";

const history: HistoryEntry[] = [];

const say = joinParent<Question, Answer>(({ options, changes }) => {
  for (const { position, entry, result } of changes) {
    history[position] = { ...entry, result: result && parseExact(result) };
  }
  const start = performance.now();
  const workload = createWorkload(options.workload, options);
  const isCertain = isCertainFailure(workload, history, options.availability);
  say({ isCertain, ms: performance.now() - start });
});
