/** Warns of the values in a message that JSON turns into `{}`, such as a `Map`. */
import { isThenable } from "../../util/guard.ts";
import type { MistakeLogger } from "../../util/mistakes.ts";
import { type Body, show } from "../rpc/message.ts";

/** A kind of value whose contents JSON leaves out. */
interface LossyType {
  name: string;
  fix: string;
}

const MAP: LossyType = { name: "a Map", fix: "send Object.fromEntries(map)" };
const SET: LossyType = { name: "a Set", fix: "send [...set]" };
const ITERATOR: LossyType = { name: "an iterator", fix: "send [...iterator]" };
const ERROR: LossyType = { name: "an Error", fix: "send String(error)" };
const PROMISE: LossyType = { name: "a promise", fix: "await it" };

/**
 * Warns about fields that lose their contents in JSON, once per message type
 * and field.
 */
export function warnOfLostContents(body: Body, mistakes: MistakeLogger): void {
  for (const [field, value] of Object.entries(body)) {
    const place = `the field ${show(field)} of ${show(body.type)}`;
    warnIfLossy(value, place, mistakes);
  }
}

/**
 * Warns if a part of a value loses its contents in JSON, once per place.
 *
 * @param place Names the value in the warning, such as "a command".
 */
export function warnIfLossy(
  value: unknown,
  place: string,
  mistakes: MistakeLogger,
): void {
  if (!mistakes.wouldWarn(place)) return; // already reported
  const lossyType = findLossyType(value);
  if (lossyType === undefined) return;
  const text = `${place} holds ${lossyType.name}, which JSON turns into {}`;
  mistakes.warn(place, `${text}: ${lossyType.fix}`);
}

/**
 * Searches `root`, which must have no cycles, for a value that loses its contents
 * in JSON. The search is iterative, because deep nesting could overflow the stack.
 */
function findLossyType(root: unknown): LossyType | undefined {
  const unvisited = [root];
  while (unvisited.length > 0) {
    const value = unvisited.pop();
    if (typeof value !== "object" || value === null) continue;
    if ("toJSON" in value && typeof value.toJSON === "function") continue;
    const children = Array.isArray(value) ? value : Object.values(value);
    // A value with fields of its own doesn't become `{}`, whatever its class.
    const lossyType = children.length === 0 ? classify(value) : undefined;
    if (lossyType !== undefined) return lossyType;
    for (const child of children) unvisited.push(child);
  }
  return undefined;
}

function classify(value: object): LossyType | undefined {
  if (value instanceof Map) return MAP;
  if (value instanceof Set) return SET;
  if (value instanceof Error) return ERROR;
  if (isThenable(value)) return PROMISE;
  return Symbol.iterator in value && "next" in value ? ITERATOR : undefined;
}
