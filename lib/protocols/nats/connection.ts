/** Connects to a NATS server, and stays connected. */
import type {
  ConnectionOptions,
  NatsConnection,
} from "@nats-io/transport-node";
import { type Client, importClient } from "./client.ts";
import { type Login, showServers } from "./login.ts";
import { isToken } from "./subjects.ts";

/** How long to wait before another attempt to reach a server, in ms. */
const RETRY_MS = 500;

/** Codes and names of errors after which a server may still come. */
const UNREACHABLE: ReadonlySet<string> = new Set([
  "EAI_AGAIN",
  "ECONNREFUSED",
  "ECONNRESET",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "ENOTFOUND",
  "ETIMEDOUT",
  "TimeoutError",
]);

/** A failure to connect. The message is one line without secrets. */
export class ConnectionFailure extends Error {
  override name = "ConnectionFailure";
  /** Whether no server was reached, so that another attempt may succeed. */
  readonly isUnreachable: boolean;

  /**
   * @param login The servers and the login.
   * @param error The client's error.
   */
  constructor(login: Login, error: Error & { code?: string }) {
    const { user } = login;
    const isRefused = error.name === "AuthorizationError";
    super(
      isRefused
        ? `the NATS server at ${showServers(login)} refuses the login${
          user === undefined ? "" : ` of ${user}`
        }: check ${
          user === undefined
            ? "NATS_USER and NATS_PASSWORD, NATS_TOKEN or NATS_CREDS"
            : "NATS_PASSWORD"
        }`
        : `no connection to the NATS server at ${showServers(login)}: ${
          reasonOf(error)
        }`,
    );
    const { code } = (error.cause ?? error) as { code?: string };
    this.isUnreachable = UNREACHABLE.has(code ?? error.name);
  }
}

function reasonOf({ name, message }: Error): string {
  if (name === "TimeoutError") return "it doesn't answer";
  const [line = ""] = message.split("\n", 1);
  if (/altnames|not valid for name|NotValidForName/i.test(line)) {
    return `${line}: use an address that its certificate names`;
  }
  return /certificate|issuer|self.signed/i.test(line)
    ? `${line}: NATS_CA must name the file of its certificate authority`
    : line;
}

/** A connection to a NATS server that is never given up. */
export class Connection {
  /** The client. */
  readonly client: NatsConnection;
  readonly #onReconnect: (() => void)[] = [];
  #isUp = true;

  /**
   * @param client The client.
   * @param print Prints a line when the server is gone or back, and what it refuses.
   */
  constructor(client: NatsConnection, print: (text: string) => void) {
    this.client = client;
    this.#watch(print);
  }

  /** Whether the server is connected. Messages are lost while it is not. */
  get isUp(): boolean {
    return this.#isUp;
  }

  /** The size of the longest message that the server accepts, in bytes. */
  get maxMessageBytes(): number {
    return this.client.info?.max_payload ?? Infinity;
  }

  /** Calls a function whenever the server is back. */
  onReconnect(fn: () => void): void {
    this.#onReconnect.push(fn);
  }

  async #watch(print: (text: string) => void): Promise<void> {
    let last = "";
    const printOnce = (text: string) => {
      if (text !== last) print(text); // the client tries to log in again and again
      last = text;
    };
    for await (const status of this.client.status()) {
      if (status.type === "disconnect") {
        this.#isUp = false;
        printOnce(
          "the connection is lost: messages are dropped until it is back",
        );
      } else if (status.type === "reconnect") {
        this.#isUp = true;
        printOnce("connected again");
        for (const fn of this.#onReconnect) fn();
      } else if (status.type === "error" && !isOfSubscription(status.error)) {
        printOnce(status.error.message);
      }
    }
  }

  /** Closes the connection. */
  close(): Promise<void> {
    return this.client.close();
  }
}

/** Whether the server has refused a subscription. Its callback gets the same error. */
function isOfSubscription(error: Error & { operation?: string }): boolean {
  return error.operation === "subscription";
}

/** Options of {@linkcode connectTo}. */
export interface ConnectOptions {
  /** Prints a line when the server is gone or back, and what it refuses. */
  print: (text: string) => void;
  /** Whether to wait for a server that can't be reached yet. */
  isPatient: boolean;
}

/**
 * Connects to a server.
 *
 * @param login The servers and the login.
 * @param options Waiting, and the log.
 * @throws {ConnectionFailure} There is no server, or it refuses the login.
 */
export async function connectTo(
  login: Login,
  { print, isPatient }: ConnectOptions,
): Promise<Connection> {
  const client = await importClient();
  for (let isFirst = true;; isFirst = false) {
    try {
      return new Connection(await connectOnce(client, login), print);
    } catch (error) {
      // The client's own option `waitOnFirstConnect` also retries wrong certificates.
      const failure = new ConnectionFailure(login, error as Error);
      if (!isPatient || !failure.isUnreachable) throw failure;
      if (isFirst) {
        print(
          `${failure.message}; trying again. Start it, or set NATS_URL to its address`,
        );
      }
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}

async function connectOnce(
  { connect, credsAuthenticator }: Client,
  login: Login,
): Promise<NatsConnection> {
  const { servers, user, password, token, credentials, tls } = login;
  const options: ConnectionOptions = {
    servers: [...servers],
    timeout: 3000,
    maxReconnectAttempts: -1,
    reconnectTimeWait: 200,
    ignoreAuthErrorAbort: true, // of a server that starts again with other users
    pingInterval: 1000, // a frozen server is noticed after 2 to 3 s
    maxPingOut: 2,
    ignoreClusterUpdates: true,
    // The client would first try the server again that doesn't answer.
    reconnectToServer: (servers) =>
      [...servers].sort((a, b) => a.lastConnect - b.lastConnect)[0]!,
    // Permissions can keep other users from reading the replies to this one.
    ...user !== undefined && isToken(user)
      ? { inboxPrefix: `_INBOX.${user}` }
      : {},
    ...user === undefined ? {} : { user },
    ...password === undefined ? {} : { pass: password },
    ...token === undefined ? {} : { token },
    ...tls === undefined ? {} : { tls },
    ...credentials === undefined ? {} : {
      authenticator: credsAuthenticator(new TextEncoder().encode(credentials)),
    },
  };
  const client = await connect(options);
  client.setServers([...servers]); // it has forgotten those that were down
  return client;
}
