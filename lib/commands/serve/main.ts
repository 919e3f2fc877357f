/** `gyre serve`: shows the stored runs of `gyre test` in a browser. */
import { resolve } from "node:path";
import { answer } from "../../tools/report/pages/store_server.ts";
import { storedRuns } from "../../tools/report/store/store.ts";
import { runCommand } from "../../util/command_line.ts";
import { errorCode, errorMessage } from "../../util/describe_error.ts";
import { plural } from "../../util/plural.ts";
import { serveLocally } from "../shared/local_server.ts";
import { SERVE } from "./flags.ts";

/** Runs `gyre serve` until a signal ends the process, and returns its exit code. */
export function main(args: readonly string[]): Promise<number> {
  return runCommand(SERVE, args, async ({ values: { port } }) => {
    const store = resolve("store");
    const runCount = storedRuns(store).length;
    if (runCount === 0) {
      return fail(
        `there are no runs in ${store}. Run gyre test in this directory first: its report will be store/latest/index.html`,
      );
    }
    try {
      await serveLocally(
        port,
        plural(runCount, "run"),
        (request, response) => answer(store, request, response),
      );
      return 0;
    } catch (error) {
      const isTaken = errorCode(error) === "EADDRINUSE";
      return fail(
        isTaken ? `port ${port} is taken: use --port` : errorMessage(error),
      );
    }
  });
}

/** Prints an error, and returns the exit code. */
function fail(reason: string): number {
  console.error(`gyre serve: ${reason}`);
  return 1;
}
