/** `gyre serve`: shows the stored runs of `gyre test` in a browser. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { resolve } from "node:path";
import { storedRuns } from "../../tools/report/store/store.ts";
import { answer } from "../../tools/report/pages/store_server.ts";
import {
  type CommandLine,
  type Flags,
  numberIn,
  runCommand,
} from "../../util/command_line.ts";
import { plural } from "../../util/plural.ts";
import { COMMANDS } from "../shared/commands.ts";

const FLAGS = {
  port: {
    short: "p",
    value: "N",
    help: "the port on 127.0.0.1; 0 picks a free one",
    default: 8080,
    parse: numberIn({ min: 0, max: 65_535 }),
  },
} as const satisfies Flags;

const SERVE: CommandLine<typeof FLAGS> = {
  name: "gyre serve",
  does: COMMANDS.serve,
  about:
    "Start it in the directory that contains store/. A report also opens without a server: store/latest/index.html.",
  flags: FLAGS,
  examples: {
    "serve the reports in store/": "",
    "use any free port": "--port 0",
  },
  notes: [
    "Exit code: 1 if there are no runs or the port is taken, 2 for a wrong option.",
  ],
};

/** For the reference of options. An entry point can't export inferred types. */
export const HELP: CommandLine = SERVE;

/** Runs `gyre serve` until a signal ends the process, and returns its exit code. */
export function main(args: readonly string[]): Promise<number> {
  return runCommand(SERVE, args, async ({ values: { port } }) => {
    const store = resolve("store");
    const { length } = storedRuns(store);
    if (length === 0) {
      return fail(
        `there are no runs in ${store}. Run gyre test in this directory first: its report will be store/latest/index.html`,
      );
    }
    const server = createServer((...both) => answer(store, ...both));
    try {
      await once(server.listen(port, "127.0.0.1"), "listening");
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const isTaken = code === "EADDRINUSE";
      return fail(isTaken ? `port ${port} is taken: use --port` : message);
    }
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    console.log(`${plural(length, "run")}: ${url} (Ctrl+C ends it)`);
    await once(server, "close");
    return 0;
  });
}

function fail(reason: string): number {
  console.error(`gyre serve: ${reason}`);
  return 1;
}
