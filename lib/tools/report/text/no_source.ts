/** Explains to the user why Gyre doesn't quote a source file. */
import { MAX_BYTES, type NoSource } from "../../source/sources.ts";

/** The sentence for each reason. */
export const NO_SOURCE: Readonly<Record<NoSource, string>> = {
  missing: "Gyre didn't find this file.",
  unreadable: "Gyre can't read this file.",
  foreign: "Gyre quotes only the source files of your project.",
  large: `Gyre quotes no file of more than ${MAX_BYTES / 1e6} MB.`,
  "unclear-lines":
    "This file has the character U+2028 or U+2029, so its line numbers depend on the compiler. Write it as \\u2028 or \\u2029.",
  changed:
    "This file is newer than the program that ran, so its lines may have moved.",
};
