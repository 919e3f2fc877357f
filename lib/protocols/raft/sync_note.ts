/** Remembers how far a journal's file has been synced, so that a lost end is noticed. */
import {
  closeSync,
  constants,
  existsSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { crc32 } from "../../util/crc32.ts";
import { removeDurably, unlessMissing } from "./durable_files.ts";
import { formatChecksum } from "./journal_lines.ts";

/**
 * A small file beside a journal, with the journal's synced length and a checksum.
 *
 * The note is written after each sync, and is not synced itself. A power cut can
 * therefore leave it too small, torn or missing, but never too large.
 *
 * Its name has a fingerprint of the journal's first line, which changes with each
 * rewrite. So a restored backup doesn't get the note of a later journal, and a
 * journal that is moved away and back finds its own note again.
 */
export class SyncNote {
  /** The path of the note's file, such as "data/n1.synced.5f3a9c01". */
  readonly path: string;
  readonly #fingerprint: number;

  /** @param journal The path of the journal. */
  constructor(journal: string, firstLine: string) {
    this.#fingerprint = crc32(firstLine);
    this.path = `${journal}.synced.${formatChecksum(this.#fingerprint)}`;
  }

  /** Returns the synced length in bytes; 0 if the note is missing or invalid. */
  read(): number {
    const text = unlessMissing(() => readFileSync(this.path, "utf8")) ?? "";
    const length = parseInt(text);
    return text.startsWith(this.#format(length)) ? length : 0;
  }

  /** @param length The journal's length in bytes, all of which must be on the disk. */
  write(length: number): void {
    // Truncating would lose the old length in a crash, and makes ext4 flush the file.
    const fd = openSync(this.path, constants.O_CREAT | constants.O_WRONLY);
    try {
      writeFileSync(fd, this.#format(length));
    } finally {
      closeSync(fd);
    }
  }

  /** Removes the note, if it exists. A power cut may bring it back. */
  remove(): void {
    rmSync(this.path, { force: true });
  }

  /** Removes the note for good, if it exists. */
  removeDurably(): void {
    if (existsSync(this.path)) removeDurably(this.path);
  }

  #format(length: number): string {
    const checksum = crc32(`${length}`, this.#fingerprint);
    return `${length} ${formatChecksum(checksum)}\n`;
  }
}
