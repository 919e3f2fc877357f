/** Warns of the values in a message that JSON turns into `{}`, such as a `Map`. */
import { isThenable } from "../../util/guard.ts";
import type { Mistakes } from "../../util/mistakes.ts";
import { type Body, show } from "../rpc/message.ts";

/** A kind of value whose contents JSON leaves out. */
interface Loss {
  name: string;
  fix: string;
}

const MAP: Loss = { name: "a Map", fix: "send Object.fromEntries(map)" };
const SET: Loss = { name: "a Set", fix: "send [...set]" };
const ITERATOR: Loss = { name: "an iterator", fix: "send [...iterator]" };
const ERROR: Loss = { name: "an Error", fix: "send String(error)" };
const PROMISE: Loss = { name: "a promise", fix: "await it" };

/** Warns once for each type of message and field. */
export function warnOfLostContents(body: Body, mistakes: Mistakes): void {
  for (const [field, value] of Object.entries(body)) {
    const place = `the field ${show(field)} of ${show(body.type)}`;
    if (!mistakes.isNew(place)) continue; // saves the search
    const loss = findLoss(value);
    if (loss === undefined) continue;
    const text = `${place} holds ${loss.name}, which JSON turns into {}`;
    mistakes.warn(place, `${text}: ${loss.fix}`);
  }
}

/** Searches a value that has no cycles. It may be too deep for recursion. */
function findLoss(root: unknown): Loss | undefined {
  const unvisited = [root];
  while (unvisited.length > 0) {
    const value = unvisited.pop();
    if (typeof value !== "object" || value === null) continue;
    if ("toJSON" in value && typeof value.toJSON === "function") continue;
    const children = Array.isArray(value) ? value : Object.values(value);
    // A value with fields of its own doesn't become `{}`, whatever its class.
    const loss = children.length === 0 ? classifyLoss(value) : undefined;
    if (loss !== undefined) return loss;
    for (const child of children) unvisited.push(child);
  }
  return undefined;
}

function classifyLoss(value: object): Loss | undefined {
  if (value instanceof Map) return MAP;
  if (value instanceof Set) return SET;
  if (value instanceof Error) return ERROR;
  if (isThenable(value)) return PROMISE;
  return Symbol.iterator in value && "next" in value ? ITERATOR : undefined;
}
