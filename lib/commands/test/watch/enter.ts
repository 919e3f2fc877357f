/** Notices when the user presses Enter. */
import process from "node:process";
import { textOf } from "../../../tools/languages/shared/folders.ts";

/** Calls a function after each line that the user types. Returns a function that stops this, or `undefined` without a keyboard. */
export function onEnter(
  listener: () => void,
  statFile = "/proc/self/stat",
): (() => void) | undefined {
  const { stdin } = process;
  if (!stdin.isTTY || isInBackground(textOf(statFile))) return undefined;
  // Reading fails once the terminal is closed.
  stdin.on("data", listener).on("error", () => {});
  return () => void stdin.destroy();
}

/**
 * Whether this process is a background job, which the system would stop for reading from
 * its terminal. Only Linux has the file that tells. Elsewhere, the answer is `false`.
 */
function isInBackground(stat: string): boolean {
  // The fields follow the program's name, which is in parentheses and may contain any character.
  const fields = stat.slice(stat.lastIndexOf(")") + ") ".length).split(" ");
  const [_state, _parent, group, _session, _terminal, foregroundGroup] = fields;
  return group !== foregroundGroup;
}
