/**
 * The lines of a Raft journal: JSON objects whose last field, `crc`, is a checksum.
 * It covers the rest of its line and of all earlier lines, so it also shows a line
 * that is missing, repeated or out of order.
 */
import { show } from "../../core/rpc/message.ts";
import { crc32 } from "../../util/crc32.ts";
import { isObject } from "../../util/is_object.ts";
import { parseJson, stringifyJson } from "../../util/json.ts";
import { orElse } from "../../util/or_else.ts";

/** The format that is written, in the field `format` of the first line. */
export const FORMAT = 5;
const FORMATS_WITH_CHECKSUMS: readonly unknown[] = [4, FORMAT];
/** Format 1 has no field `format`. */
const FORMATS_WITHOUT_CHECKSUMS: readonly unknown[] = [undefined, 1, 2, 3];

const ENDING_LENGTH = formatEnding(0).length;

/** A line, and the checksum that the next line continues from. */
export interface SealedLine {
  line: string;
  checksum: number;
}

/**
 * Converts a record to a line.
 *
 * @param record An object with at least one field.
 * @param previous The checksum of the previous line, if there is one.
 */
export function seal(record: object, previous?: number): SealedLine {
  const contents = stringifyJson(record).slice(0, -"}".length);
  const checksum = crc32(contents, previous);
  return { line: contents + formatEnding(checksum), checksum };
}

function formatEnding(checksum: number): string {
  return `,"crc":"${formatChecksum(checksum)}"}`;
}

/** Returns a checksum as eight hexadecimal digits. */
export function formatChecksum(checksum: number): string {
  return checksum.toString(16).padStart(8, "0");
}

/**
 * Returns the records of a journal in any format.
 *
 * @throws {Error} A line is damaged, or the format is unknown.
 */
export function readRecords(lines: readonly string[]): object[] {
  const [firstLine] = lines;
  if (firstLine === undefined) return [];
  const { format, crc } = parseRecord(firstLine, 0);
  // Damage to one of these two fields must not turn the check off.
  const needsChecksums = FORMATS_WITH_CHECKSUMS.includes(format);
  const hasChecksums = needsChecksums || crc !== undefined;
  // The first line's checksum tells a newer format from a damaged number.
  if (hasChecksums) verifyChecksums([firstLine]);
  if (!needsChecksums && !FORMATS_WITHOUT_CHECKSUMS.includes(format)) {
    const found = show(format);
    throw new Error(
      `the journal has format ${found}, but this version reads only formats up to ${FORMAT}: use the version that wrote it, or a new journal in a new cluster`,
    );
  }
  if (hasChecksums) verifyChecksums(lines);
  return lines.map((line, index) => {
    const { crc: _, ...record } = parseRecord(line, index);
    return record;
  });
}

function verifyChecksums(lines: readonly string[]): void {
  let checksum = 0;
  for (const [index, line] of lines.entries()) {
    checksum = crc32(line.slice(0, -ENDING_LENGTH), checksum);
    if (!line.endsWith(formatEnding(checksum))) {
      throw damageError(index, "doesn't match its checksum");
    }
  }
}

function parseRecord(line: string, index: number): Record<string, unknown> {
  const record: unknown = orElse(() => parseJson(line), undefined);
  if (isObject(record)) return record;
  throw damageError(index, `is not a JSON object: ${show(line)}`);
}

function damageError(index: number, problem: string): Error {
  const lineNumber = index + 1;
  return new Error(describeDamage(`line ${lineNumber} ${problem}`));
}

/** Returns the text of an error about a damaged journal, with the advice for it. */
export function describeDamage(finding: string): string {
  return `the journal is damaged, as ${finding}. If a majority of the nodes still has its data, move the file away, and this node gets the data from them. Otherwise only this file or a backup may have the data`;
}
