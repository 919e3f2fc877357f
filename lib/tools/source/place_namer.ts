/** Short names for places in the source. */
import type { Place } from "../languages/shared/place.ts";

/** Returns a function that names a place by its line, and by as much of its path as tells it from the others. */
export function placeNamer(places: readonly Place[]): (place: Place) => string {
  const files = [...new Set(places.map(({ file = "" }) => file))];
  const endOf = (file: string, parts: number) =>
    file.split(/[/\\]/).slice(-parts).join("/");
  return ({ file = "", line }) => {
    let parts = 1;
    while (
      parts < file.length &&
      files.some((other) =>
        other !== file && endOf(other, parts) === endOf(file, parts)
      )
    ) parts++;
    // The folder that contains all files tells nothing.
    const folder = file.slice(0, file.length - endOf(file, 1).length);
    const isAtTop = files.every((other) => other.startsWith(folder));
    return `${endOf(file, isAtTop ? 1 : parts)}:${line}`;
  };
}
