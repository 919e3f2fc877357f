/** Reads and builds unparsed arguments. Those after `--` belong to the user's program. */
import type { NodeCommand } from "../../tools/languages/runtime.ts";
import type { Flags } from "../../util/command_line.ts";

/** Whether an argument is a flag whose value is the next argument. */
export function takesValue(flags: Flags, arg: string | undefined): boolean {
  return Object.entries(flags).some(([name, { value, short }]) => {
    const isShortForm = short !== undefined && arg === `-${short}`;
    return value !== undefined && (arg === `--${name}` || isShortForm);
  });
}

/** Returns the position of `--`, or else the number of arguments. */
export function endOfOptions(args: readonly string[]): number {
  const index = args.indexOf("--");
  return index === -1 ? args.length : index;
}

/** Adds arguments before those for the program. */
export function withArguments(
  args: readonly string[],
  added: readonly string[],
): string[] {
  return args.toSpliced(endOfOptions(args), 0, ...added);
}

/** Removes a flag without a value, unless it is for the program. */
export function withoutSwitch(args: readonly string[], flag: string): string[] {
  const end = endOfOptions(args);
  return args.filter((arg, i) => i >= end || arg !== flag);
}

/** Returns an `--env` flag for each variable. */
export function envFlags(env: NodeCommand["env"] = {}): string[] {
  return Object.entries(env).flatMap((pair) => ["--env", pair.join("=")]);
}

/** Returns the end of a command line that passes arguments to the program. */
export function programArguments(args: readonly string[]): string[] {
  return args.length > 0 ? ["--", ...args] : [];
}
