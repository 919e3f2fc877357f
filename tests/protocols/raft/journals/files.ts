/** Reads and damages the files in a directory of journals. */

/** The contents of files, by name. */
export type Files = Record<string, Uint8Array>;

/** Returns the files of a directory, without the locks. */
export function readFiles(directory: string): Files {
  const names = [...Deno.readDirSync(directory)].map(({ name }) => name)
    .filter((name) => !name.includes(".lock"));
  return Object.fromEntries(
    names.map((name) => [name, Deno.readFileSync(`${directory}/${name}`)]),
  );
}

export function writeFiles(directory: string, files: Files): void {
  for (const [name, bytes] of Object.entries(files)) {
    Deno.writeFileSync(`${directory}/${name}`, bytes);
  }
}

/** Returns a copy of `bytes` with zeros from `start` up to `end`. */
export function withZeros(
  bytes: Uint8Array,
  start: number,
  end?: number,
): Uint8Array {
  return bytes.slice().fill(0, start, end);
}
