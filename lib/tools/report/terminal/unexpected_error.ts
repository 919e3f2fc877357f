/**
 * Reports the errors that no command handles. Such an error never comes from
 * the user's code, which runs only in other processes and in the simulator's
 * workers.
 */
import process from "node:process";
import { errorCode } from "../../../util/describe_error.ts";
import { IS_SOURCE } from "../../util/installation.ts";

/**
 * The names of the errors that the runtime throws for a mistake in the code.
 * Gyre uses other classes for the problems that it foresees.
 */
const BUG_NAMES: readonly string[] = [
  "TypeError",
  "RangeError",
  "ReferenceError",
  "SyntaxError",
];
/**
 * The error codes that mean a wrong system call. Other codes, such as EACCES,
 * concern the machine.
 */
const BUG_CODES: readonly string[] = ["EISDIR", "EBADF"];
/** Matches Deno's errors about a package that it can't download from npm. */
const NPM_FAILURE = /\b(for|npm) package\b/;

/** Returns an error's message. A bug gets its stack, and a line that blames Gyre. */
export function unexpectedText(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { name, message, stack } = error;
  const code = errorCode(error) ?? "";
  // Deno throws a TypeError if it can't download a package.
  if (code === "ERR_MODULE_NOT_FOUND") {
    const [cause] = message.split("\n");
    return IS_SOURCE && NPM_FAILURE.test(message)
      ? `${cause}. Run deno task setup in the clone, with a network`
      : message;
  }
  const isBug = BUG_NAMES.includes(name) || BUG_CODES.includes(code);
  return isBug
    ? `this is a bug in Gyre, not in your program.\nPlease report it, with your command and this stack:\n${stack}`
    : message;
}

/** Lets an uncaught error end the process with the text of {@linkcode unexpectedText}. */
export function reportUncaught(command: string): void {
  const report = (error: unknown) => {
    console.error(`${command}: ${unexpectedText(error)}`);
    process.exit(1);
  };
  process.on("uncaughtException", report).on("unhandledRejection", report);
}
