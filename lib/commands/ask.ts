/** `gyre ask`: sends a request to a node of `gyre up`. */
export { ask as main } from "./up.ts";
