/** Small helpers for tests that call a command's parts directly. */
import { format } from "node:util";
import type {
  RunContext,
  Workshop,
} from "../../lib/commands/challenges/command.ts";
import { UsageError } from "../../lib/util/command_line.ts";
import { replaced } from "../support/replaced.ts";

export const words = (line: string) => line.split(" ").filter(Boolean);

/** Returns the message of the usage error that a function throws, or "accepted". */
export async function refusal(run: () => unknown): Promise<string> {
  try {
    await run();
    return "accepted";
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
}

/** Returns the refusal of each command line. */
export async function refusals(
  lines: string[],
  run: (args: string[]) => unknown,
) {
  const messages = [];
  for (const line of lines) {
    messages.push(await refusal(() => run(words(line))));
  }
  return messages;
}

/** Collects what the console prints, until it is disposed of. Lines on stderr start with "! ". */
export function captureConsole() {
  const lines: string[] = [];
  const printer = (mark: string) => (...values: unknown[]) => {
    for (const line of format(...values).split("\n")) lines.push(mark + line);
  };
  const replacement = replaced(console, {
    log: printer(""),
    error: printer("! "),
  });
  return { lines, ...replacement };
}

/** A workshop that builds nothing, and records its calls. */
export function fakeWorkshop(built = "/built/node") {
  const calls: string[] = [];
  const workshop: Workshop = {
    gyre: "gyre",
    warn: (text) => void calls.push(text),
    build(_, purpose, options) {
      calls.push(`build for ${purpose}${options?.isProbed ? ", probed" : ""}`);
      return Promise.resolve(built);
    },
  };
  return { workshop, calls };
}

export function quietContext(changes: Partial<RunContext> = {}): RunContext {
  const { signal } = new AbortController();
  return {
    signal,
    isRow: false,
    note() {},
    progress() {},
    started() {},
    ...changes,
  };
}
