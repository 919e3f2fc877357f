/**
 * Decides whether the order of a list or a text in a machine's answer matters. It does for a
 * log, but not for a set, and only the workload's checker knows which it is.
 */
import { isObject } from "../../../util/is_object.ts";
import { parseJson, stringifyJson } from "../../../util/json.ts";
import { mayBeReordered } from "../json_difference.ts";
import type { Finding, HistoryEntry } from "../history.ts";

/** A check may be slow, so a run gets only this many further ones. */
const MAX_CHECKS = 4;

/** Shows the workload's checker a history in which a client got the other order. */
export class OrderJudge {
  readonly #history: readonly HistoryEntry[];
  readonly #check: (history: readonly HistoryEntry[]) => Finding[];
  /** The JSON of each operation's result, once it is needed. */
  #results: string[] | undefined;
  #checkCount = 0;

  constructor(
    history: readonly HistoryEntry[],
    check: (history: readonly HistoryEntry[]) => Finding[],
  ) {
    this.#history = history;
    this.#check = check;
  }

  /**
   * Whether the history passes as it is, but fails if a client's list from `answer`
   * has the order that it has in `reordered`.
   */
  rejects(answer: unknown, reordered: unknown): boolean {
    if (this.#checkCount >= MAX_CHECKS) return false;
    const lists = findReorderedList(answer, reordered);
    if (lists === undefined) return false;
    this.#results ??= this.#history.map(({ result }) =>
      stringifyJson(result) ?? ""
    );
    const [original, other] = lists;
    const index = this.#results.findLastIndex((json) =>
      json.includes(original)
    );
    const entry = this.#history[index];
    const json = this.#results[index]?.replace(original, () => other);
    if (entry === undefined || json === undefined) return false;
    this.#checkCount++;
    const changed = { ...entry, result: parseJson(json) };
    return this.#fails(this.#history.with(index, changed)) &&
      !this.#fails(this.#history);
  }

  #fails(history: readonly HistoryEntry[]): boolean {
    return this.#check(history).some(({ outcome }) => outcome === "fail");
  }
}

/** Returns the JSON of the first list or text that has another order in `b` than in `a`. */
function findReorderedList(
  a: unknown,
  b: unknown,
): [inA: string, inB: string] | undefined {
  const areLists = Array.isArray(a) && Array.isArray(b);
  const isReordered = areLists
    ? a.some((item, i) => !mayBeReordered(item, b[i]))
    : typeof a === "string" && a !== b;
  if (isReordered) return [stringifyJson(a), stringifyJson(b)];
  if (!areLists && !(isObject(a) && isObject(b))) return undefined;
  for (const [key, part] of Object.entries(a)) {
    const lists = findReorderedList(part, Reflect.get(b, key));
    if (lists !== undefined) return lists;
  }
  return undefined;
}
