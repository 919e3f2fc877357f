/** Whether the user's main pointing device is a touchscreen. */
export function hasTouchPointer(): boolean {
  return matchMedia("(pointer: coarse)").matches;
}
