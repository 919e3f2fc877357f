/** Runs a command that serves pages, on a free port of this machine. */
import { Server } from "node:http";
import { replaced } from "../support/replaced.ts";
import { captureConsole } from "./helpers.ts";

/** Starts a command that serves, and closes its server after `use`. Returns the output and the exit code. */
export async function whileServing(
  start: () => Promise<number>,
  use: (url: string, port: string) => Promise<void>,
) {
  using printed = captureConsole();
  const { listen } = Server.prototype;
  const listening = Promise.withResolvers<Server>();
  using _ = replaced<object>(Server.prototype, {
    listen(this: Server, ...args: []) {
      this.once("listening", () => listening.resolve(this));
      return listen.apply(this, args as never);
    },
  });
  const running = start();
  const server = await listening.promise;
  const port = String((server.address() as { port: number }).port);
  try {
    await use(`http://127.0.0.1:${port}`, port);
  } finally {
    server.close();
    server.closeAllConnections();
  }
  const code = await running;
  return [...printed.lines.map((line) => line.replace(port, "PORT")), code];
}

export async function get(url: string) {
  const response = await fetch(url);
  const { status, headers } = response;
  return [status, headers.get("content-type"), await response.text()];
}
