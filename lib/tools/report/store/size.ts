/** Tells the user when `store/` has grown large. */
import { lstatSync } from "node:fs";
import { filesIn } from "../../languages/shared/folders.ts";
import { orElse } from "../../../util/or_else.ts";

const LARGE_BYTES = 1e9;
/** The logs of a run are three folders down. */
const DEPTH = 3;

/** Returns a line with the size of the store if that is large, and otherwise none. */
export function storeSizeLines(store: string = "store"): string[] {
  const bytes = filesIn(store, DEPTH, () => false)
    .reduce((sum, path) => sum + orElse(() => lstatSync(path).size, 0), 0);
  return bytes <= LARGE_BYTES ? [] : [
    `${store}/ has grown to ${
      (bytes / 1e9).toFixed(1)
    } GB. You can delete any run there that you no longer need.`,
  ];
}
