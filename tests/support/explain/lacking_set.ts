/** Runs in which a set lacks the value 70. */
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import type { Subject } from "../../../lib/testing/causes/messages/subject.ts";
import type { SendEvent } from "../../../lib/testing/trace/known_event.ts";
import { type Delivery, LOST, Run, type Script } from "./scripted_run.ts";

/** The differences from a successful addition and a final read. */
export interface SetOptions {
  addition?: Partial<HistoryEntry>;
  read?: Partial<HistoryEntry>;
  problem?: Partial<Subject["problem"]>;
}

/** A client adds 70 at n0. After the script, at 20 s, n1's final read lacks it. */
export function lackValue(
  script?: Script,
  { addition, read, problem }: SetOptions = {},
): Subject {
  const run = new Run();
  run.operation({ f: "add", value: 70, ...addition });
  script?.(run);
  run.at(20_000).operation({
    f: "read",
    node: "n1",
    result: [],
    final: true,
    ...read,
  });
  return run.subject({
    check: "set",
    kind: "missing-values",
    values: [70],
    ...problem,
  });
}

/** Sends the value from one node to another. */
export function pass(
  run: Run,
  src: string,
  dest: string,
  delivery?: Delivery,
): SendEvent {
  return run.ask(src, dest, { value: 70 }, delivery);
}

/** Loses the value on its way from n0 to n1. */
export function loseValue(run: Run): SendEvent {
  return pass(run, "n0", "n1", LOST);
}
