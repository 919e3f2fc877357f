/** The messages that a report blames for the failure of a recorded run. */
import type { Blamed } from "../frame.ts";
import { describeEnds } from "../message_words.ts";
import { recorded, select } from "../page/model.ts";
import { seek } from "../page/run.ts";

/** Returns the blamed messages. A simulated run has none. */
export function listBlamed(): readonly Blamed[] {
  return recorded.value?.blamed ?? [];
}

/** Returns a text such as "tell n0 → n1: lost". */
export function describeBlamed(blamed: Blamed): string {
  return `${blamed.type} ${describeEnds(blamed)}: ${blamed.label}`;
}

/** Selects a blamed message, and goes to a moment at which the picture shows it. */
export function goToBlamed({ m, seenMs }: Blamed): Promise<void> {
  select({ kind: "message", m });
  return seek({ atMs: seenMs });
}
