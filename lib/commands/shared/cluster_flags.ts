/** The flags that `gyre up`, `gyre ask` and `gyre status` share, and their connection. */
import process from "node:process";
import {
  type Connection,
  ConnectionFailure,
  connectTo,
} from "../../protocols/nats/connection.ts";
import { DEFAULT_SERVER, readLogin } from "../../protocols/nats/login.ts";
import { checkToken, Subjects } from "../../protocols/nats/subjects.ts";
import type { Flags, FlagValues } from "../../util/command_line.ts";
import { ask } from "../../tools/up/ask.ts";
import { fetchStatus } from "../../tools/up/status.ts";
import { errorMessage } from "../../util/describe_error.ts";

/** The calls that reach a cluster. They are in one object, so that tests can replace them. */
export const network = { ask, connectTo, fetchStatus };

/**
 * Parses a flag whose value must be a token, which is one part of a NATS subject.
 *
 * @throws {UsageError} The value has a character that a token can't have.
 */
export function token(text: string, label: string): string {
  checkToken(label, text);
  return text;
}

/** The flags that select the NATS server, the cluster and the user. */
export const CLUSTER_FLAGS = {
  nats: {
    value: "HOST:PORT",
    help:
      `the NATS server, or several separated by commas (default: NATS_URL, or else ${DEFAULT_SERVER})`,
  },
  cluster: {
    value: "NAME",
    help: "the cluster's name; several can share a server",
    default: "gyre",
    parse: token,
  },
  user: {
    value: "NAME",
    help: "log in to the server; the password is in NATS_PASSWORD",
  },
} as const satisfies Flags;

/** The help text on the environment variables for logging in. */
export const ENVIRONMENT =
  "Environment: NATS_URL, NATS_USER, NATS_PASSWORD, NATS_TOKEN, NATS_CREDS, and for TLS NATS_CA, NATS_CERT and NATS_KEY, as for the program nats.";

/**
 * Runs a command that connects to a cluster once, and prints its error as one line.
 *
 * @returns The exit code: 0 if `use` returns `true`, else 1.
 * @throws {UsageError} The login is invalid.
 */
export async function withCluster(
  command: string,
  { nats, cluster, user }: FlagValues<typeof CLUSTER_FLAGS>,
  use: (connection: Connection, subjects: Subjects) => Promise<boolean>,
): Promise<number> {
  const login = readLogin(nats, user, process.env);
  const print = (text: string) => console.error(`${command}: ${text}`);
  let connection: Connection | undefined;
  try {
    connection = await network.connectTo(login, {
      print,
      waitsForServer: false,
    });
    return await use(connection, new Subjects(cluster)) ? 0 : 1;
  } catch (error) {
    const isUnreachable = error instanceof ConnectionFailure &&
      error.isUnreachable;
    const hint = isUnreachable ? ". gyre up starts a cluster" : "";
    print(`${errorMessage(error)}${hint}`);
    return 1;
  } finally {
    await connection?.close();
  }
}
