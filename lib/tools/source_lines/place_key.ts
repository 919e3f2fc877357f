/** Compares places and stacks by value. */
import type { Place } from "../languages/shared/place.ts";

/** Returns a string that is equal for places, or lists of places, with the same files and lines. */
export function keyOf(...places: readonly Place[]): string {
  return places.map(({ file, line }) => `${file}:${line}`).join("\n");
}
