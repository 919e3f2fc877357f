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

// Each runtime has its own words for these errors of TLS.
const WRONG_HOST_NAME = /altnames|not valid for name|NotValidForName/i;
const UNTRUSTED_CERTIFICATE = /certificate|issuer|self.signed/i;

/** The client's options for staying connected. Times are in ms. */
const STAY_CONNECTED: ConnectionOptions = {
  timeout: 3000,
  maxReconnectAttempts: -1, // no limit
  reconnectTimeWait: 200,
  ignoreAuthErrorAbort: true, // a server may start again with other users
  pingInterval: 1000, // a frozen server is noticed after 2 to 3 s
  maxPingOut: 2,
  ignoreClusterUpdates: true,
  // By default, the client would first try the server again that doesn't answer.
  reconnectToServer: (servers) =>
    servers.reduce((oldest, server) =>
      server.lastConnect < oldest.lastConnect ? server : oldest
    ),
};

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
    super(describeFailure(login, error));
    const { code } = (error.cause ?? error) as { code?: string };
    this.isUnreachable = UNREACHABLE.has(code ?? error.name);
  }
}

function describeFailure(login: Login, error: Error): string {
  const server = `the NATS server at ${showServers(login)}`;
  if (error.name !== "AuthorizationError") {
    return `no connection to ${server}: ${describeCause(error)}`;
  }
  if (login.user !== undefined) {
    return `${server} refuses the login of ${login.user}: check NATS_PASSWORD`;
  }
  return `${server} refuses the login: check NATS_USER and NATS_PASSWORD, NATS_TOKEN or NATS_CREDS`;
}

function describeCause({ name, message }: Error): string {
  if (name === "TimeoutError") return "it doesn't answer";
  const [line = ""] = message.split("\n", 1);
  if (WRONG_HOST_NAME.test(line)) {
    return `${line}: use an address that its certificate names`;
  }
  return UNTRUSTED_CERTIFICATE.test(line)
    ? `${line}: NATS_CA must name the file of its certificate authority`
    : line;
}

/** A connection to a NATS server that is never given up. */
export class Connection {
  /** The client. */
  readonly client: NatsConnection;
  readonly #onReconnect: (() => void)[] = [];
  #isUp = true;

  /** @param print Prints a line when the server is gone or back, and what it refuses. */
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
      } else if (
        status.type === "error" && !isSubscriptionError(status.error)
      ) {
        printOnce(status.error.message);
      }
    }
  }

  /**
   * Waits for a round trip to the server. All earlier messages in both directions have
   * then arrived. It also resolves if the server is away.
   */
  flush(): Promise<void> {
    return this.client.flush().catch(() => {});
  }

  /** Closes the connection. */
  close(): Promise<void> {
    return this.client.close();
  }
}

/** Whether the server has refused a subscription. Its callback gets the same error. */
function isSubscriptionError(error: Error & { operation?: string }): boolean {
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

/** Makes one attempt to connect, and fails with the client's own error. */
export async function connectOnce(
  { connect, credsAuthenticator }: Client,
  login: Login,
): Promise<NatsConnection> {
  const { servers, user, password, token, credentials, tls } = login;
  const options: ConnectionOptions = {
    ...STAY_CONNECTED,
    servers: [...servers],
  };
  if (user !== undefined) {
    options.user = user;
    // Permissions can then keep other users from reading the replies to this one.
    if (isToken(user)) options.inboxPrefix = `_INBOX.${user}`;
  }
  if (password !== undefined) options.pass = password;
  if (token !== undefined) options.token = token;
  if (tls !== undefined) options.tls = tls;
  if (credentials !== undefined) {
    options.authenticator = credsAuthenticator(
      new TextEncoder().encode(credentials),
    );
  }
  const client = await connect(options);
  client.setServers([...servers]); // it has forgotten those that were down
  return client;
}
