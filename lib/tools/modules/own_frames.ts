/**
 * Finds the frames of the user's modules in the stacks of a simulation. On some
 * runtimes, the simulator runs translated copies of those modules, whose URLs
 * are mapped back to the originals.
 */
import process from "node:process";
import { stripVTControlCharacters } from "node:util";
import { isOwnFile, pathOf } from "../languages/shared/own_files.ts";
import type { Place } from "../languages/shared/place.ts";
import { isObject } from "../../util/is_object.ts";

/** The prefix of the temporary directory with translated modules. */
export const COPIES = "gyre-sim-";
/**
 * Matches the URL of a translated module, which ends with the path of the
 * original.
 */
const IN_COPY = RegExp(`file://.*?/${COPIES}\\w+(/.+)\\.mjs(?=:\\d)`);
const FRAME = /^\s+at /;
/**
 * Captures the URL and the line of a frame such as `at f (file:///a.ts:3:5)`.
 */
const PLACE = /(file:\/\/.+?):(\d+):\d+\)?$/;
/** The start of syntax errors in Deno before 2.9. */
const UNPARSED = /^TypeError: The module's source code could not be parsed: /;
/**
 * Matches error names that tell the user nothing. For example, Deno throws a
 * `TypeError` if it can't load a module.
 */
const USELESS_NAME =
  /^Error: |^TypeError: (?=SyntaxError: |Module not found|Import )/;
/** The depth of a captured stack. Gyre's own frames count, too. */
const MAX_CALLS = 40;

/**
 * Formats an error. Its stack contains only the frames in the user's modules.
 */
export function errorText(error: unknown): string {
  const stack = isObject(error) ? error["stack"] : undefined;
  if (typeof stack !== "string") return String(error);
  const text = stack.split("\n").filter((line) => !FRAME.test(line));
  const shown = [...text, ...ownFrames(stack)].join("\n");
  return stripVTControlCharacters(shown).replace(UNPARSED, "SyntaxError: ")
    .replace(USELESS_NAME, "");
}

/** Returns the frames of a stack that are in the user's modules. */
export function ownFrames(stack: string): string[] {
  return stack.split("\n")
    .filter((line) => FRAME.test(line) && ownPlace(line) !== undefined)
    .map(withOriginalUrl);
}

/**
 * Returns the place in a frame of a stack, if that is in the user's modules.
 */
export function ownPlace(frame: string): Place | undefined {
  const [, url, line] = PLACE.exec(withOriginalUrl(frame)) ?? [];
  if (!url || !isOwnFile(url)) return undefined;
  return { file: pathOf(url), line: Number(line) };
}

/** Returns the user's frames of the current stack, innermost first. */
export function ownCalls(): Place[] {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_CALLS;
  const { stack = "" } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return stack.split("\n").flatMap((frame) => ownPlace(frame) ?? []);
}

/** Replaces the URL of a translated module with that of its original. */
function withOriginalUrl(frame: string): string {
  return frame.replace(IN_COPY, (_, path: string) => {
    // The path of a copy has no colon after the drive's letter.
    const isWindows = process.platform === "win32";
    const original = isWindows ? path.replace(/^\/\w/, "$&:") : path;
    return `file://${original}`;
  });
}
