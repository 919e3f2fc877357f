/** Lays out what was expected of a reply, and what was found. */
import { indentedTable } from "../../../util/columns.ts";
import type { Contrast } from "../../diagnosis/expected/contrast.ts";
import { plainText } from "../../diagnosis/words/event_words.ts";
import type { Style } from "./style.ts";

export function contrastRows(
  contrast: Contrast | undefined,
  { paint }: Style,
): string[] {
  if (contrast === undefined) return [];
  const { expected, rule, found } = contrast;
  const rowOf = (
    label: string,
    value: string,
    remark: string,
  ) => [label, plainText(value), paint(plainText(remark), "soft")];
  return indentedTable([
    rowOf("expected", expected, rule),
    ...found.map(({ part, origin }) => rowOf("found", part, origin)),
  ]);
}
