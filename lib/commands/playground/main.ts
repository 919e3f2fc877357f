/** `gyre playground`: serves the playground's page, or writes it to a file. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { assetPath, readAsset } from "../../tools/process/assets.ts";
import { runCommand, UsageError } from "../../util/command_line.ts";
import { errorCode, errorMessage } from "../../util/describe_error.ts";
import { IS_SOURCE } from "../../tools/util/installation.ts";
import type { Self } from "../commands.ts";
import { serveLocally } from "../shared/local_server.ts";
import { PLAYGROUND } from "./flags.ts";

/** Runs `gyre playground`, and returns its exit code. */
export function main(
  args: readonly string[],
  _self?: Self,
  read: typeof readAsset = readAsset,
): Promise<number> {
  return runCommand(PLAYGROUND, args, async ({ values, given }) => {
    const { build, port, output } = values;
    if (build && given.includes("port")) {
      throw new UsageError(
        "--port is of no use with --build: nothing is served",
      );
    }
    try {
      const page = read("playground.html");
      if (build || output !== undefined) write(page, output);
      if (!build) await serve(page, port);
      return 0;
    } catch (error) {
      const reason = errorCode(error) === "EADDRINUSE"
        ? `port ${port} is taken: --port names another`
        : errorMessage(error);
      console.error(`gyre playground: ${reason}`);
      return 1;
    }
  });
}

function write(page: Uint8Array, output: string | undefined): void {
  const name = "playground.html";
  const defaultPath = IS_SOURCE ? assetPath(name) : name;
  const file = resolve(output ?? defaultPath);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, page);
  console.log(`playground: ${file}`);
}

function serve(page: Uint8Array, port: number): Promise<void> {
  return serveLocally(port, "playground", ({ url = "" }, response) => {
    const [path] = url.split("?");
    if (path === "/") {
      const headers = { "content-type": "text/html; charset=utf-8" };
      response.writeHead(200, headers).end(page);
    } else response.writeHead(404).end("There is only /");
  });
}
