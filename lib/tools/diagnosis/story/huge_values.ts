/** Keeps huge texts and values out of a diagnosis. `messages.jsonl` still has them in full. */
import type { Finding } from "../../../testing/checkers/history.ts";
import { formatValue } from "../../../testing/causes/phrases.ts";
import { canonical } from "../../../util/canonical.ts";
import { shortened } from "../analysis/node_error.ts";
import { briefDifference } from "./brief_body.ts";

/** A text or a value is huge if its JSON is longer than this. */
const MAX_JSON_LENGTH = 2000;
/** The fields that are needed to repeat or replay a run, and so must stay whole. */
const EXACT_FIELDS: readonly string[] = ["command", "program", "blame"];
/** The fields that list a node's own data. Each item is kept or replaced as a whole. */
const DATA_FIELDS: readonly string[] = ["keys", "values"];

/** Returns the text of a finding. Huge values keep the parts in which they differ. */
export function briefText({ text, values = [] }: Finding): string {
  let result = text;
  for (const value of values.filter(isHuge)) {
    const brief = briefDifference(value, values);
    // A function keeps `replaceAll` from interpreting "$" in the value.
    result = result.replaceAll(canonical(value), () => brief);
  }
  return shortenIfHuge(result);
}

/** Returns a deep copy of plain data in which huge texts and values are shortened. */
export function withoutHuge<Data>(data: Data): Data {
  // The copy has the same type, because only strings and `unknown` values change.
  return copyWithoutHuge(data) as Data;
}

function copyWithoutHuge(data: unknown): unknown {
  if (typeof data === "string") return shortenIfHuge(data);
  if (Array.isArray(data)) return data.map(copyWithoutHuge);
  if (data?.constructor !== Object) return data;
  return Object.fromEntries(
    Object.entries(data).map(([name, value]) => [name, copyField(name, value)]),
  );
}

function copyField(name: string, value: unknown): unknown {
  if (EXACT_FIELDS.includes(name)) return value;
  if (DATA_FIELDS.includes(name) && Array.isArray(value)) {
    return value.map((item) => isHuge(item) ? formatValue(item) : item);
  }
  return copyWithoutHuge(value);
}

function shortenIfHuge(text: string): string {
  return isHuge(text) ? shortened(text) : text;
}

function isHuge(value: unknown): boolean {
  return formatValue(value, MAX_JSON_LENGTH).length > MAX_JSON_LENGTH;
}
