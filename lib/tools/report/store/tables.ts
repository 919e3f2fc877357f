/** Stores a table of challenges with the details of all its rows, for `gyre show`. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../../util/or_else.ts";
import { createStoreFolder, nameAfterTime } from "./store.ts";

const FOLDER = join("store", "tables");
/** Matches the end of a table's path, such as "20261226T043953.123Z.txt". */
const NAME = /\d{8}T[\d.]+Z\.txt$/;

/** Returns the path of the new file, or `undefined` if it can't be written. */
export function saveTable(text: string): string | undefined {
  const time = nameAfterTime(Date.now());
  const file = join(FOLDER, `${time}.txt`);
  try {
    createStoreFolder("store");
    mkdirSync(FOLDER, { recursive: true });
    writeFileSync(file, `${text}\n`, { flag: "wx" });
    return file;
  } catch {
    // Whatever the reason, the caller then prints the whole table instead.
    return undefined;
  }
}

/** Whether a path has the name of a stored table. */
export function isTable(path: string): boolean {
  return NAME.test(path);
}

/** Returns the text of a stored table, or `undefined` for any other path. */
export function readTable(path = ""): string | undefined {
  if (!isTable(path)) return undefined;
  return orElse(() => readFileSync(path, "utf8").trimEnd(), undefined);
}
