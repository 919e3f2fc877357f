/** Separates the data in messages from their bookkeeping: constants, addresses, counters and timestamps. */
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import { type Cell, type Field, isNumber } from "./fields.ts";
import type { Links } from "./links.ts";
import { isClient, linkOf, type TracedMessage } from "./message.ts";
import { dataOf } from "./relevance.ts";
import type { SetValues } from "./set_values.ts";

/** A limit on hops, or a set of names, has at most this many different values. */
const MAX_STATES = 64;
/** A date, or a time since 1970 in seconds or a smaller unit. */
const TIMESTAMP = /^\d{4}-\d\d-\d\d[T ]\d|^[12]\d{9}(\d{3})*(\.\d+)?$/;

/** The parts of a message that are no bookkeeping, by their paths. */
export type Payload = Record<string, unknown>;
type Payloads = Map<TracedMessage, Payload>;

/** Returns the payloads of the internal messages that have one. */
export function payloadsOf(table: Links, values: SetValues): Payloads {
  const { fields, found, isClear } = values;
  const valueFields = new Set(isClear ? found.map(({ field }) => field) : []);
  const payloads = new Map<TracedMessage, Payload>();
  const keep = ({ path, cells }: Field) => {
    const name = path.join("");
    for (const { message, parts } of cells) {
      if (!payloads.has(message)) payloads.set(message, {});
      payloads.get(message)![name] = parts;
    }
  };
  valueFields.forEach(keep);
  const writes = table.messages.filter(({ src, body }) =>
    isClient(src) && numbersIn(body) > 0
  );
  const given = writes.reduce((sum, { body }) => sum + numbersIn(body), 0);
  for (const all of groupBy(fields, ({ type }) => type).values()) {
    const others = all.filter((field) => !valueFields.has(field));
    if (others.length < all.length) {
      others.filter((field) => maySteer(field, table, payloads)).forEach(
        keep,
      );
      continue;
    }
    const varying = all.filter((field) =>
      !isConstant(field, writes) && !isTimestamp(field)
    );
    const data = varying.filter((field) => !isCounter(field, given));
    // A text or a list that is all a message says may encode data together with a counter.
    const texts = varying.filter(({ cells }) =>
      cells.some(({ parts }) => parts.length > 1 || !isNumber(parts[0]))
    );
    (data.length > 0 ? data : texts).forEach(keep);
  }
  return payloads;
}

/** Whether a field beside a set's values may decide where they go next: a count of hops, or names, such as the visited nodes. */
function maySteer(
  field: Field,
  { ids, facts }: Links,
  values: Payloads,
): boolean {
  const states = [...partsOf(field.cells)];
  if (states.length > MAX_STATES || linksOf(field).every(isFixed)) return false;
  if (states.every((one) => ids.has(one) || !/\d/.test(`${one}`))) return true;
  const numbers = states.map(Number);
  if (
    Math.max(...numbers) - Math.min(...numbers) !== states.length - 1 ||
    isTimestamp(field)
  ) return false;
  // Hops start at the same number for each value. Unlike attempts, they recur on a link.
  const byValues = [
    ...groupBy(field.cells, ({ message }) => canonical(values.get(message)))
      .values(),
  ];
  const recurs = (cells: Cell[]) => partsOf(cells).size < cells.length;
  const starts = partsOf(byValues.map(([first]) => first!));
  return (Boolean(facts.gapUntil) || starts.size === 1) &&
    byValues.some((cells) => linksOf({ cells }).some(recurs));
}

/** Whether a field is empty or an address, or stays the same although its sender gets new data. */
function isConstant(field: Field, writes: readonly TracedMessage[]): boolean {
  const links = linksOf(field);
  const isBlank = ({ message: { src, dest }, parts }: Cell) =>
    parts.every((part) => !part || part === src || part === dest);
  const outlastsWrite = (cells: Cell[]) => {
    const [first, last] = [cells[0]!.message, cells.at(-1)!.message];
    return writes.some(({ dest, m }) =>
      dest === first.src && first.m < m && m < last.m
    );
  };
  return links.every(isFixed) &&
    (field.cells.every(isBlank) || links.some(outlastsWrite));
}

function isTimestamp({ cells }: Field): boolean {
  return cells.every(({ parts }) => TIMESTAMP.test(`${parts[0]}`));
}

/** Whether a field keeps changing on some link, more often than the numbers that clients have `given` can explain. */
function isCounter(field: Field, given: number): boolean {
  return given > 0 && linksOf(field).some((cells) => {
    const instants = new Set(
      cells.map(({ message }) => Math.floor(message.sentMs)),
    );
    const versions = new Set(cells.map(({ parts }) => `${parts}`));
    return Math.min(versions.size, partsOf(cells).size) >
      Math.max(given + 1, instants.size / 2);
  });
}

function numbersIn(body: TracedMessage["body"]): number {
  return canonical(dataOf(body)).match(/\b\d+/g)?.length ?? 0;
}

function linksOf({ cells }: Pick<Field, "cells">): Cell[][] {
  return [...groupBy(cells, ({ message }) => linkOf(message)).values()];
}

function partsOf(cells: readonly Cell[]): Set<unknown> {
  const all = new Set();
  for (const { parts } of cells) for (const part of parts) all.add(part);
  return all;
}

function isFixed(cells: readonly Cell[]): boolean {
  return cells.every(({ parts }) => `${parts}` === `${cells[0]!.parts}`);
}
