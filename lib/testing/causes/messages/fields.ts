/**
 * Splits the bodies of messages into fields, like the columns of a table. Each
 * field can then be classified by its values, regardless of its name and depth.
 *
 * For example, `{ type: "gossip", round: 1, news: { n1: [4, 5, 6, 7, 8] } }`
 * contributes a cell to each of three fields:
 *
 *     path                       parts
 *     [".round"]                 [1]
 *     [".news", "keys"]          ["n1"]
 *     [".news", "values", "[]"]  [4, 5, 6, 7, 8]
 */
import { canonical } from "../../../util/canonical.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { addToGroup, groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { linkOf, type TracedMessage, typeLabelOf } from "./message.ts";
import { HEADER_FIELDS, isCollection } from "./relevance.ts";

/** A field whose path is longer than this is not split any further. */
const MAX_DEPTH = 12;
/** Once a field has more subfields than this, new keys count as map keys. */
const MAX_SUBFIELDS = 64;
/** A shorter list is never treated as a tuple. */
const MIN_TUPLE_LENGTH = 2;
/** A longer list is never treated as a tuple. */
const MAX_TUPLE_LENGTH = 4;
/** A placeholder path step for unsplittable parts, whose path is unchanged. */
const NO_STEP = "";

/** The parts of one message's body that belong to a field. */
export interface Cell<Part = unknown> {
  message: TracedMessage;
  parts: Part[];
}

/** A path into the bodies of one message type, and the values found there. */
export interface Field {
  type: string;
  /**
   * The steps from the body to the field: ".name" for a property, ".0" for an
   * item of a tuple, "[]" for all items of a list, "keys" or "values" for a
   * map.
   */
  path: readonly string[];
  /** A cell for each message that has the field, in the order of sending. */
  cells: NonEmpty<Cell>;
}

/** Whether a part is data, such as a node's id, rather than structure. */
type DataPredicate = (part: unknown) => boolean;
type CellsByStep = Map<string, NonEmpty<Cell>>;

/**
 * Returns the innermost fields of the given messages, grouped by type.
 *
 * @param isData Recognizes data values. A collection that it accepts is not
 * split, and a key that it accepts is treated as a map key unless the key's
 * value is numeric. Numeric keys are map keys in any case.
 */
export function splitIntoFields(
  messages: readonly TracedMessage[],
  isData: DataPredicate,
): Field[] {
  const bodies = messages.map((message) => ({
    message,
    parts: [message.body],
  }));
  const byType = groupBy(bodies, ({ message }) => typeLabelOf(message.body));
  return [...byType].flatMap(([type, cells]) =>
    splitField({ type, path: [], cells }, isData)
  );
}

function splitField(field: Field, isData: DataPredicate): Field[] {
  const { type, path, cells } = field;
  const isNested = (part: unknown) => isCollection(part) && !isData(part);
  const hasNestedParts = cells.some(({ parts }) => parts.some(isNested));
  if (!hasNestedParts || path.length > MAX_DEPTH) return [field];

  return [...splitOneLevel(field, isData)].flatMap(([step, innerCells]) => {
    const innerPath = step === NO_STEP ? path : [...path, step];
    return splitField({ type, path: innerPath, cells: innerCells }, isData);
  });
}

/** Unpacks one level of nesting, and groups the contents by path step. */
function splitOneLevel(
  field: Field,
  isData: DataPredicate,
): CellsByStep {
  const { path, cells } = field;
  const steps: CellsByStep = new Map();
  const isBody = path.length === 0;
  const { asTuples, asLists } = interpretArrays(field);

  function addItems(message: TracedMessage, items: unknown[]): void {
    if (asTuples) {
      items.forEach((item, i) => addParts(steps, `.${i}`, message, [item]));
    }
    if (asLists) addParts(steps, "[]", message, items.slice());
  }

  function addEntries(message: TracedMessage, object: object): void {
    for (const [key, value] of Object.entries(object)) {
      if (isBody && HEADER_FIELDS.includes(key)) continue;
      if (isMapEntry(key, value)) {
        addParts(steps, "keys", message, [key]);
        addParts(steps, "values", message, [value]);
      } else {
        addParts(steps, `.${key}`, message, [value]);
      }
    }
  }

  /** Whether a key is data, rather than the name of a property. */
  function isMapEntry(key: string, value: unknown): boolean {
    const isKnownProperty = steps.has(`.${key}`);
    if (isKnownProperty) return false;
    if (isNumeric(key) || steps.size > MAX_SUBFIELDS) return true;
    // In a vector clock such as `{ n1: 3 }`, each node's number is its own
    // field.
    return isData(key) && !isNumeric(value);
  }

  for (const { message, parts } of cells) {
    for (const part of parts) {
      if (!isCollection(part) || isData(part)) {
        addParts(steps, NO_STEP, message, [part]);
      } else if (Array.isArray(part)) {
        addItems(message, part);
      } else {
        addEntries(message, part);
      }
    }
  }
  return steps;
}

/**
 * Decides how to split the arrays in a field. `[1, 2]` may be a tuple or a
 * batch of two values. If both are plausible, each gets its own fields.
 */
function interpretArrays(
  { path, cells }: Field,
): { asTuples: boolean; asLists: boolean } {
  if (!mayBeTuples(cells)) return { asTuples: false, asLists: true };
  // The enclosing list is taken to be the batch, so its items are tuples.
  const isItemOfList = path.at(-1) === "[]";
  if (isItemOfList) return { asTuples: true, asLists: false };
  return { asTuples: true, asLists: mayBeBatches(cells) };
}

/** Adds parts to a message's cell at a step. Takes ownership of `parts`. */
function addParts(
  steps: CellsByStep,
  step: string,
  message: TracedMessage,
  parts: unknown[],
): void {
  if (parts.length === 0) return;
  // Messages are split one after another, so only the last cell can be this
  // message's.
  const lastCell = steps.get(step)?.at(-1);
  if (lastCell?.message === message) {
    for (const part of parts) lastCell.parts.push(part);
  } else {
    addToGroup(steps, step, { message, parts });
  }
}

/** Whether all parts are short lists of the same length. */
function mayBeTuples(cells: NonEmpty<Cell>): boolean {
  const [first] = cells[0].parts;
  if (!Array.isArray(first)) return false;
  if (first.length < MIN_TUPLE_LENGTH || first.length > MAX_TUPLE_LENGTH) {
    return false;
  }
  const hasSameLength = (part: unknown) =>
    Array.isArray(part) && part.length === first.length;
  return cells.every(({ parts }) => parts.every(hasSameLength));
}

/**
 * Whether the lists that one node sends to another are either equal or
 * disjoint, like the batches `[1, 2]` and `[3, 4]`. Tuples tend to overlap,
 * like `["add", 1]` and `["add", 2]`.
 */
function mayBeBatches(cells: readonly Cell[]): boolean {
  const batchByItem = new Map<string, string>();
  for (const { message, parts: [list] } of cells) {
    if (!Array.isArray(list)) return false;
    const items = list.map(canonical).sort();
    const batch = items.join();
    for (const item of items) {
      const key = `${linkOf(message)} ${item}`;
      const firstBatch = getOrInsert(batchByItem, key, () => batch);
      if (firstBatch !== batch) return false;
    }
  }
  return true;
}

/** Whether a value is a number, or a string of digits such as a key in JSON. */
export function isNumeric(value: unknown): boolean {
  if (typeof value === "string") return /^\d+$/.test(value);
  return typeof value === "number" || typeof value === "bigint";
}
