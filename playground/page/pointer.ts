/** Returns whether the user points with a finger. */
export function hasTouchPointer(): boolean {
  return matchMedia("(pointer: coarse)").matches;
}
