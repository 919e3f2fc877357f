/** Reads the ends of the nodes' logs, for a report. */
import { closeSync, fstatSync, openSync, readdirSync, readSync } from "node:fs";
import { basename, join } from "node:path";
import { excerpt } from "../../../testing/util/shorten.ts";

/** The largest length of a node's log in the report, in characters. */
const MAX_LENGTH = 100_000;
/** More is read than is kept, so that `excerpt` can recognise a secret that begins before the cut. */
const READ_BYTES = 4 * MAX_LENGTH;

/** Returns the end of each log in a run's directory, by node id. */
export function readLogEnds(directory: string): Record<string, string> {
  const folder = join(directory, "node-logs");
  return Object.fromEntries(
    readdirSync(folder).map((file) => {
      const text = readLastBytes(join(folder, file));
      const start = Math.max(0, text.length - MAX_LENGTH);
      return [basename(file, ".log"), excerpt(text, start)];
    }),
  );
}

function readLastBytes(path: string): string {
  const file = openSync(path, "r");
  try {
    const bytes = new Uint8Array(READ_BYTES);
    const position = Math.max(0, fstatSync(file).size - bytes.length);
    const length = readSync(file, bytes, 0, bytes.length, position);
    return new TextDecoder().decode(bytes.subarray(0, length));
  } finally {
    closeSync(file);
  }
}
