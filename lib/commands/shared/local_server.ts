/** Serves pages to this machine only, for `gyre serve` and `gyre playground`. */
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";

const HOST = "127.0.0.1";

/**
 * Serves until a signal ends the process.
 *
 * @param port 0 picks a free one.
 * @param label Precedes the address in the line that announces the server.
 * @throws {Error} The server can't listen. If the port is taken, the code is "EADDRINUSE".
 */
export async function serveLocally(
  port: number,
  label: string,
  answer: RequestListener,
): Promise<void> {
  const server = createServer(answer);
  await once(server.listen(port, HOST), "listening");
  // Only a server on a pipe has another kind of address.
  const address = server.address() as AddressInfo;
  console.log(`${label}: http://${HOST}:${address.port}/ (Ctrl+C ends it)`);
  await once(server, "close");
}
