/** Tells the user when `store/` has grown large. */
import { lstatSync } from "node:fs";
import { orElse } from "../../../util/or_else.ts";
import { filesIn } from "../../languages/shared/folders.ts";

const GIGABYTE = 1e9;
/** The logs of a run are three folders down, in `WORKLOAD/TIME/node-logs/`. */
const DEPTH = 3;

/** Returns a line with the size of the store if that exceeds a gigabyte, and otherwise none. */
export function storeSizeLines(store: string = "store"): string[] {
  const bytes = measureFolder(store);
  if (bytes <= GIGABYTE) return [];
  const gigabytes = (bytes / GIGABYTE).toFixed(1);
  return [
    `${store}/ has grown to ${gigabytes} GB. You can delete any run there that you no longer need.`,
  ];
}

function measureFolder(folder: string): number {
  const skipsNothing = () => false;
  // Another command may delete a file after it was listed.
  const sizeOf = (path: string) => orElse(() => lstatSync(path).size, 0);
  return filesIn(folder, DEPTH, skipsNothing)
    .reduce((sum, path) => sum + sizeOf(path), 0);
}
