import type { Subject } from "../../../lib/testing/causes/messages/subject.ts";
import type { SendEvent } from "../../../lib/testing/trace/known_event.ts";
import { Run } from "./scripted_run.ts";

/** The steps of a node that has received a client's request. */
export type Handler = (run: Run, request: SendEvent) => unknown;

/** Returns a run in which c1 sends "read" to n0 at 10 ms, and times out. */
export function timeOut(handle?: Handler, run = new Run()): Subject {
  run.at(10).operation(
    { f: "read", unanswered: "timeout" },
    (request) => handle?.(run, request),
  );
  return run.subject();
}
