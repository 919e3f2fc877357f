/** Explains to the user why Gyre doesn't quote a source file. */
import { MAX_BYTES, type NoSource } from "../../source/sources.ts";

/** The sentence for each reason. */
export const NO_SOURCE: Readonly<Record<NoSource, string>> = {
  missing: "Gyre didn't find this file.",
  unreadable: "Gyre can't read this file.",
  foreign: "Gyre quotes only the source files of your project.",
  large: `Gyre quotes no file of more than ${MAX_BYTES / 1e6} MB.`,
  changed:
    "This file is newer than the program that ran, so its lines may have moved.",
};
