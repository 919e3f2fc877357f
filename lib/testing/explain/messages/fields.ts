/** Splits messages into fields, so that each field can be judged by all its values, whatever its name and depth. */
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import { labelOf, linkOf, type TracedMessage } from "./message.ts";
import { HEADER_FIELDS, isCollection } from "./relevance.ts";

/** Deeper parts of a body are not split. */
const MAX_DEPTH = 12;
/** An object with more keys than this is a map. */
const MAX_KEYS = 64;
/** Lists that all have the same length, up to this one, may be tuples. */
const MAX_TUPLE = 4;

/** The parts that one message has in a field. */
export interface Cell<Part = unknown> {
  message: TracedMessage;
  parts: Part[];
}

/** A place in the bodies of one type. */
export interface Field {
  type: string;
  /** Its steps: ".name", "[]" for a list's items, and "keys" and "values" for a map's. */
  path: readonly string[];
  cells: Cell[];
}

/** @param isData Whether a key or a collection is data, such as a node's id, and no structure. */
export function fieldsOf(
  messages: readonly TracedMessage[],
  isData: (part: unknown) => boolean,
): Field[] {
  const isNested = (part: unknown) => isCollection(part) && !isData(part);
  const split = (field: Field): Field[] => {
    const { type, path, cells } = field;
    if (
      path.length > MAX_DEPTH ||
      !cells.some(({ parts }) => parts.some(isNested))
    ) return [field];
    return [...stepsOf(field, isData)].flatMap(([step, cells]) =>
      split({ type, path: step ? [...path, step] : path, cells })
    );
  };
  return [...groupBy(messages, ({ body }) => labelOf(body))].flatMap(
    ([type, all]) => {
      const cells = all.map((message) => ({ message, parts: [message.body] }));
      return split({ type, path: [], cells });
    },
  );
}

/** Returns the cells one step further in. Plain parts stay at the step "". */
function stepsOf(
  { path, cells }: Field,
  isData: (part: unknown) => boolean,
): Map<string, Cell[]> {
  const steps = new Map<string, Cell[]>();
  const put = (step: string, message: TracedMessage, parts: unknown[]) => {
    if (parts.length === 0) return;
    if (!steps.has(step)) steps.set(step, []);
    const last = steps.get(step)!.at(-1);
    if (last?.message !== message) steps.get(step)!.push({ message, parts });
    else for (const part of parts) last.parts.push(part);
  };
  const length = lengthOf(cells[0]!.parts[0]);
  const isTuple = length > 1 && length <= MAX_TUPLE &&
    cells.every(({ parts }) => parts.every((one) => lengthOf(one) === length));
  const isList = !isTuple || !path.includes("[]") && mayBeBatches(cells);
  for (const { message, parts } of cells) {
    for (const part of parts) {
      if (!isCollection(part) || isData(part)) put("", message, [part]);
      else if (Array.isArray(part)) {
        if (isTuple) part.forEach((item, i) => put(`.${i}`, message, [item]));
        if (isList) put("[]", message, part.slice());
      } else {
        for (const key in part) {
          if (path.length === 0 && HEADER_FIELDS.includes(key)) continue;
          const inner = part[key as keyof object];
          // A number for each node, as in a vector clock, is a field of its own.
          const isItem = isNumber(key) || isData(key) && !isNumber(inner);
          const isEntry = !steps.has(`.${key}`) &&
            (isItem || steps.size > MAX_KEYS);
          if (isEntry) put("keys", message, [key]);
          put(isEntry ? "values" : `.${key}`, message, [inner]);
        }
      }
    }
  }
  return steps;
}

/** Whether lists of one length are either equal or disjoint on each link. Tuples with a counter or a constant overlap. */
function mayBeBatches(cells: readonly Cell[]): boolean {
  const batches = new Map<string, string>();
  return cells.every(({ message, parts: [list] }) => {
    const items = (list as unknown[]).map(canonical).sort();
    return items.every((item) => {
      const key = `${linkOf(message)} ${item}`;
      if (!batches.has(key)) batches.set(key, items.join());
      return batches.get(key) === items.join();
    });
  });
}

function lengthOf(part: unknown): number {
  return Array.isArray(part) ? part.length : 0;
}

/** Numbers may be written as text. Keys of JSON objects must be. */
export function isNumber(part: unknown): boolean {
  return typeof part === "number" || typeof part === "bigint" ||
    typeof part === "string" && /^\d+$/.test(part);
}
