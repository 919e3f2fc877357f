/** Finds the end of a journal's file, and tells an unfinished write from lost lines. */
import { isObject } from "../../util/is_object.ts";
import { orElse } from "../../util/or_else.ts";
import { describeDamage } from "./journal_lines.ts";
import { SyncNote } from "./sync_note.ts";

const LINE_BREAK = "\n".charCodeAt(0);

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** The contents of a journal's file. */
export interface SplitJournal {
  /** The complete lines. */
  lines: string[];
  /** The size of the complete lines, in bytes. */
  length: number;
  /** The bytes after the complete lines. A rewrite drops them. */
  unfinished: Uint8Array;
  note: SyncNote;
}

/** Splits the bytes of the journal at `path` into complete lines and the rest. */
export function splitJournal(path: string, bytes: Uint8Array): SplitJournal {
  const length = findEndOfLines(bytes);
  const lines = decoder.decode(bytes.subarray(0, length)).split("\n");
  const note = new SyncNote(path, lines[0] ?? "");
  if (lines.at(-1) === "") lines.pop();
  return { lines, length, unfinished: bytes.subarray(length), note };
}

/** Returns the text of an error if the journal lacks bytes that were on the disk. */
export function describeLoss(
  path: string,
  { length, note }: SplitJournal,
): string | undefined {
  // The file is created by renaming a copy that has its first line.
  if (length === 0) return describeDamage(`${path} is empty`);
  const syncedLength = note.read();
  if (length >= syncedLength) return undefined;
  const damage = describeDamage(
    `the complete lines of ${path} end after ${length} bytes, although ${syncedLength} bytes had been synced`,
  );
  return `${damage}. To give up the missing writes, as when you have restored older copies on all nodes, remove ${note.path}`;
}

/**
 * Returns the offset at which an unfinished write begins, or else the length. A whole
 * record counts as finished, even if its line break is missing or damaged.
 */
function findEndOfLines(bytes: Uint8Array): number {
  const start = bytes.lastIndexOf(LINE_BREAK) + 1;
  // The first line is written atomically, so it can only be damaged.
  if (start === 0) return bytes.length;
  // After a power cut, the unwritten part of a file may read as zeros.
  const end = bytes.findLastIndex((byte) => byte !== 0) + 1;
  const ending = decoder.decode(bytes.subarray(start, end));
  const isWhole = isJsonObject(ending) || isJsonObject(ending.slice(0, -1));
  return isWhole ? end : start;
}

function isJsonObject(text: string): boolean {
  return isObject(orElse(() => JSON.parse(text), undefined));
}
