/** Lets Gyre stand in for Maelstrom in users' scripts. */
import { parse } from "node:path";
import process from "node:process";

/**
 * Whether Gyre was started under the name `maelstrom`. The launcher script
 * passes its name in `GYRE_NAME`, the binary has it in `argv0`, and the npm
 * package in `argv[1]`.
 */
export function isNamedMaelstrom(): boolean {
  return [process.env["GYRE_NAME"], process.argv0, process.argv[1]]
    .some((path = "") => parse(path).name.toLowerCase() === "maelstrom");
}
