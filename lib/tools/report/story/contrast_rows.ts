/** Lays out what was expected of a reply, and what was found. */
import { indentedTable } from "../../util/columns.ts";
import type { Contrast } from "../../diagnosis/expected/contrast.ts";
import { plainText } from "../../util/plain_text.ts";
import { sentenceRows, type Style } from "./style.ts";

/**
 * Returns a small table with a row "expected", and a row "found" for each wrong
 * reply.
 */
export function contrastRows(
  contrast: Contrast | undefined,
  style: Pick<Style, "columns">,
): string[] {
  if (contrast === undefined) return [];
  const { expected, rule, found } = contrast;
  const cells = [
    ["expected", expected, rule],
    ...found.map(({ part, origin }) => ["found", part, origin]),
  ];
  return indentedTable(cells.map((row) => row.map(plainText))).flatMap((row) =>
    sentenceRows(row, style)
  );
}
