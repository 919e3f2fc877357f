/** The key and the values that a problem is about, and the operations that wrote them. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { canonical } from "../../../util/canonical.ts";
import { holds } from "./relevance.ts";
import type { Subject } from "./subject.ts";

/** The operations that store values under a key. */
const WRITES: readonly string[] = ["send", "txn"];

/** Returns the wrong or missing values. Of two lists, these are the first elements that differ. */
export function wrongValuesOf(
  { problem: { values = [] } }: Subject,
): unknown[] {
  const [one, other] = values;
  if (!Array.isArray(one) || !Array.isArray(other)) {
    return values.slice(0, 2).filter((value) => value != null);
  }
  const at = one.findIndex((value, i) =>
    canonical(value) !== canonical(other[i])
  );
  return [one[at], other[at]].filter((value) => value != null);
}

/** Returns the operations that wrote the values on which two results disagree. */
export function writersOf(subject: Subject): HistoryEntry[] {
  const { problem: { kind, keys: [key] = [] }, history } = subject;
  if (kind !== "disagreement" || key === undefined) return [];
  return wrongValuesOf(subject).flatMap((value) =>
    history.find(({ f, request }) =>
      WRITES.includes(f) && holds(request, key, value)
    ) ?? []
  );
}
