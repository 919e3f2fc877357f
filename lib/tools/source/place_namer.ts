/** Gives places in the source short names that are still unambiguous. */
import type { Place } from "../languages/shared/place.ts";

/**
 * Returns a function that names a place like "kv/main.go:12". It uses only as much
 * of the path as distinguishes the file from those of the other places. Without
 * debug information, a place gets the name of its function.
 */
export function placeNamer(places: readonly Place[]): (place: Place) => string {
  const files = [...new Set(places.flatMap(({ file }) => file || []))];
  return ({ file, line, name = "?" }) =>
    file && line ? `${shortenPath(file, files)}:${line}` : name;
}

function shortenPath(file: string, files: readonly string[]): string {
  const name = lastSegments(file, 1);
  const folder = file.slice(0, file.length - name.length);
  // A folder that contains all the files distinguishes none of them.
  if (files.every((other) => other.startsWith(folder))) return name;

  const others = files.filter((other) => other !== file);
  const isAmbiguous = (count: number) =>
    others.some((other) =>
      lastSegments(other, count) === lastSegments(file, count)
    );
  let count = 1;
  // Paths that differ only in their separators stay ambiguous at any length.
  while (count < file.length && isAmbiguous(count)) count++;
  return lastSegments(file, count);
}

function lastSegments(path: string, count: number): string {
  return path.split(/[/\\]/).slice(-count).join("/");
}
