/** The lines of a trace. */

export type { TraceEvent } from "../../lib/testing/trace/event.ts";

/** A service with keys that all nodes share. */
export const STORE = /^(?:lin|seq|lww)-kv$/;

/** Gives Raft's trial votes a type of their own in a trace line. */
export function withPreVote(line: string): string {
  return line.replace(
    /"requestVote(Reply)?"(?=,"preVote":true)/,
    '"preVote$1"',
  );
}
