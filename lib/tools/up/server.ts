/** Starts a NATS server for a cluster on this machine. */
import { existsSync } from "node:fs";
import { devNull } from "node:os";
import { LineProcess } from "../process/line_process.ts";
import { findProgram } from "../process/find_program.ts";

/**
 * The path at which Debian installs the server. `/usr/sbin` is not in every
 * user's PATH.
 */
const DEBIAN_SERVER = "/usr/sbin/nats-server";

/** The time within which a server must accept connections, in ms. */
const START_MS = 5000;

/** Returns the path of `nats-server`, if it is installed. */
export function findServer(): string | undefined {
  return findProgram("nats-server") ??
    (existsSync(DEBIAN_SERVER) ? DEBIAN_SERVER : undefined);
}

/**
 * Starts a server, which runs until it is stopped or this process ends.
 *
 * @param address The host and port to listen on, as "HOST:PORT".
 * @throws {Error} The server is not installed, or doesn't start.
 */
export async function startServer(address: string): Promise<LineProcess> {
  const file = findServer();
  if (file === undefined) {
    throw new Error(
      `there is no NATS server at ${address}, and no nats-server in the PATH to start one: install it with apt install nats-server, brew install nats-server or go install github.com/nats-io/nats-server/v2@latest`,
    );
  }
  const colon = address.lastIndexOf(":");
  const [host, port] = [address.slice(0, colon), address.slice(colon + 1)];
  const { promise: ready, resolve, reject } = Promise.withResolvers<void>();
  const server = await LineProcess.start({
    file,
    args: ["--addr", host, "--port", port],
    logFile: devNull,
    onLine: () => {},
    onLog(line) {
      if (line.includes("Server is ready")) resolve();
    },
    onExit() {
      const reason = server.log.at(-1) ?? "its log is empty";
      reject(new Error(`${file} ended: ${reason}`));
    },
  });
  const timer = setTimeout(
    () => reject(new Error(`${file} was not ready within ${START_MS} ms`)),
    START_MS,
  );
  try {
    await ready;
  } catch (error) {
    await server.stop();
    throw error;
  } finally {
    clearTimeout(timer);
  }
  return server;
}
