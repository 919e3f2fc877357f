/** Asks the browser about the user's device and its accessibility settings. */

/** Whether the user's main pointing device is a touchscreen. */
export function hasTouchPointer(): boolean {
  return matchMedia("(pointer: coarse)").matches;
}

/** Whether the user prefers reduced motion. */
export function reducesMotion(): boolean {
  return matchMedia("(prefers-reduced-motion: reduce)").matches;
}
