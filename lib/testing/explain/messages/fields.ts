/** Splits messages into fields, so that each field can be judged by all its values, whatever its name and depth. */
import { canonical } from "../../../util/canonical.ts";
import { addToGroup, groupBy } from "../../../util/group_by.ts";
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

type Steps = Map<string, Cell[]>;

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
): Steps {
  const steps: Steps = new Map();
  const isTuple = mayBeTuples(cells);
  const isList = !isTuple || !path.includes("[]") && mayBeBatches(cells);
  const putItems = (message: TracedMessage, list: unknown[]) => {
    if (isTuple) list.forEach((one, i) => put(steps, `.${i}`, message, [one]));
    if (isList) put(steps, "[]", message, list.slice());
  };
  const putEntries = (message: TracedMessage, object: object) => {
    for (const key in object) {
      if (path.length === 0 && HEADER_FIELDS.includes(key)) continue;
      const inner = object[key as keyof object];
      // A number for each node, as in a vector clock, is a field of its own.
      const isItem = isNumber(key) || isData(key) && !isNumber(inner);
      const isEntry = !steps.has(`.${key}`) &&
        (isItem || steps.size > MAX_KEYS);
      if (isEntry) put(steps, "keys", message, [key]);
      put(steps, isEntry ? "values" : `.${key}`, message, [inner]);
    }
  };
  for (const { message, parts } of cells) {
    for (const part of parts) {
      if (!isCollection(part) || isData(part)) put(steps, "", message, [part]);
      else if (Array.isArray(part)) putItems(message, part);
      else putEntries(message, part);
    }
  }
  return steps;
}

/** Adds parts to a message's cell at a step. A new cell keeps the list. */
function put(
  steps: Steps,
  step: string,
  message: TracedMessage,
  parts: unknown[],
): void {
  if (parts.length === 0) return;
  const last = steps.get(step)?.at(-1);
  if (last?.message !== message) addToGroup(steps, step, { message, parts });
  else for (const part of parts) last.parts.push(part);
}

/** Whether all parts are short lists of one length. */
function mayBeTuples(cells: readonly Cell[]): boolean {
  const lengthOf = (part: unknown) => Array.isArray(part) ? part.length : 0;
  const length = lengthOf(cells[0]!.parts[0]);
  return length > 1 && length <= MAX_TUPLE &&
    cells.every(({ parts }) => parts.every((one) => lengthOf(one) === length));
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

/** Numbers may be written as text. Keys of JSON objects must be. */
export function isNumber(part: unknown): boolean {
  return typeof part === "number" || typeof part === "bigint" ||
    typeof part === "string" && /^\d+$/.test(part);
}
