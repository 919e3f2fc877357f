/** `gyre playground`: serves the playground's page, or writes it to a file. */
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, resolve } from "node:path";
import { assetPath, readAsset } from "../../tools/process/assets.ts";
import {
  type CommandLine,
  type Flags,
  nonEmpty,
  numberIn,
  runCommand,
  UsageError,
} from "../../util/command_line.ts";
import { IS_SOURCE } from "../../util/installation.ts";
import { COMMANDS } from "../shared/commands.ts";

const FLAGS = {
  port: {
    value: "N",
    help: "the port on 127.0.0.1; 0 picks a free one",
    default: 8017,
    parse: numberIn({ min: 0, max: 65_535 }),
  },
  build: { help: "write the page to a file, and don't serve it" },
  output: {
    value: "FILE",
    help:
      "write the page to FILE (default with --build: playground.html, or dist/playground.html if you run Gyre from a clone)",
    parse: nonEmpty,
  },
} as const satisfies Flags;

const PLAYGROUND: CommandLine<typeof FLAGS> = {
  name: "gyre playground",
  does: COMMANDS.playground,
  about:
    "The playground is one page that needs no network. It also opens from a file.",
  flags: FLAGS,
  examples: {
    "serve the playground": "",
    "save the playground as one file": "--output page.html",
  },
  groups: {
    "Serving the page": ["port"],
    "Saving the page": ["build", "output"],
  },
  notes: [
    "Exit code: 1 if it can't write or serve the page, 2 for a wrong option.",
  ],
};

/** For the reference of options. An entry point can't export inferred types. */
export const HELP: CommandLine = PLAYGROUND;

/** Runs `gyre playground`, and returns its exit code. */
export function main(args: readonly string[]): Promise<number> {
  return runCommand(PLAYGROUND, args, async ({ values, given }) => {
    const { build, port, output } = values;
    if (build && given.includes("port")) {
      throw new UsageError(
        "--port is of no use with --build: nothing is served",
      );
    }
    try {
      const page = readAsset("playground.html");
      if (build || output !== undefined) write(page, output);
      if (!build) await serve(page, port);
      return 0;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const taken = `port ${port} is taken: --port names another`;
      console.error(
        `gyre playground: ${code === "EADDRINUSE" ? taken : message}`,
      );
      return 1;
    }
  });
}

function write(page: Uint8Array, output: string | undefined): void {
  const name = "playground.html";
  const file = resolve(output ?? (IS_SOURCE ? assetPath(name) : name));
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, page);
  console.log(`playground: ${file}`);
}

/** Serves the page until a signal ends the process. */
async function serve(page: Uint8Array, port: number): Promise<void> {
  const server = createServer(({ url = "" }, response) => {
    if (url.split("?")[0] !== "/") {
      response.writeHead(404).end("There is only /");
    } else {
      const headers = { "content-type": "text/html; charset=utf-8" };
      response.writeHead(200, headers).end(page);
    }
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  const address = server.address() as AddressInfo;
  console.log(`playground: http://127.0.0.1:${address.port}/ (Ctrl+C ends it)`);
  await once(server, "close");
}
