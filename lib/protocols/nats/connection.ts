/** Connects to a NATS server, and stays connected. */
import type {
  ConnectionOptions,
  NatsConnection,
} from "@nats-io/transport-node";
import { importNatsLibrary, type NatsLibrary } from "./client.ts";
import { type Login, showServers } from "./login.ts";

/** The delay between attempts to make the initial connection, in ms. */
const RETRY_DELAY_MS = 500;

/** The codes and names of retryable errors, which mean that no server was reached. */
const UNREACHABLE_ERRORS: ReadonlySet<string> = new Set([
  "EAI_AGAIN",
  "ECONNREFUSED",
  "ECONNRESET",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "ENOTFOUND",
  "ETIMEDOUT",
  "TimeoutError",
]);

// Each runtime words these TLS errors differently.
const WRONG_HOST_NAME = /altnames|not valid for name|NotValidForName/i;
const UNTRUSTED_CERTIFICATE = /certificate|issuer|self.signed/i;

/** Options for detecting disconnects and reconnecting forever. Times are in ms. */
const RECONNECT_OPTIONS: ConnectionOptions = {
  timeout: 3000,
  maxReconnectAttempts: -1, // no limit
  reconnectTimeWait: 200,
  ignoreAuthErrorAbort: true, // a restarted server may accept the login
  pingInterval: 1000, // a frozen server is noticed after 2 to 3 s
  maxPingOut: 2,
  ignoreClusterUpdates: true, // use only the configured servers
  // Pick the least recently tried server. By default, the client would first retry
  // the server that has just stopped responding.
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
  constructor(login: Login, error: Error) {
    super(describeFailure(login, error));
    // The library may wrap the system error, which has the code.
    const { code } = (error.cause ?? error) as { code?: string };
    this.isUnreachable = UNREACHABLE_ERRORS.has(code ?? error.name);
  }
}

function describeFailure(login: Login, error: Error): string {
  const address = showServers(login);
  if (error.name !== "AuthorizationError") {
    const cause = describeCause(error);
    return `no connection to the NATS server at ${address}: ${cause}`;
  }
  const server = `the NATS server at ${address}`;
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

/** A connection to a NATS server that reconnects until it is closed. */
export class Connection {
  /** The underlying connection of the NATS library, for publishing and subscribing. */
  readonly client: NatsConnection;
  readonly #reconnectListeners: (() => void)[] = [];
  #isConnected = true;

  /** @param print Logs disconnects, reconnects and server errors. */
  constructor(client: NatsConnection, print: (text: string) => void) {
    this.client = client;
    this.#watchStatus(print); // runs until the connection closes
  }

  /**
   * False between a disconnect and the next reconnect. Messages are lost during
   * that time.
   */
  get isConnected(): boolean {
    return this.#isConnected;
  }

  /**
   * The size of the longest message that the server accepts, in bytes;
   * `Infinity` if unknown.
   */
  get maxMessageBytes(): number {
    return this.client.info?.max_payload ?? Infinity;
  }

  /** Registers a listener that runs after every reconnect. */
  onReconnect(listener: () => void): void {
    this.#reconnectListeners.push(listener);
  }

  async #watchStatus(print: (text: string) => void): Promise<void> {
    let lastPrinted: string | undefined;
    const printUnlessRepeated = (text: string) => {
      if (text !== lastPrinted) print(text); // each login retry reports the same error
      lastPrinted = text;
    };
    for await (const status of this.client.status()) {
      if (status.type === "disconnect") {
        this.#isConnected = false;
        printUnlessRepeated(
          "the connection is lost: messages are dropped until it is back",
        );
      } else if (status.type === "reconnect") {
        this.#isConnected = true;
        printUnlessRepeated("connected again");
        for (const listener of this.#reconnectListeners) listener();
      } else if (
        status.type === "error" && !isSubscriptionError(status.error)
      ) {
        printUnlessRepeated(status.error.message);
      }
    }
  }

  /**
   * Waits for a round trip to the server, after which all earlier messages in both
   * directions have arrived. Never rejects: on a disconnect, it resolves without
   * that guarantee.
   */
  flush(): Promise<void> {
    return this.client.flush().catch(() => {});
  }

  /** Closes the connection. */
  close(): Promise<void> {
    return this.client.close();
  }
}

/** An error that the server has reported. */
interface ServerError extends Error {
  /** For a permission error: the operation that was denied. */
  operation?: string;
}

/**
 * Whether an error is a denied subscription. The subscription's own callback
 * handles such errors.
 */
function isSubscriptionError(error: ServerError): boolean {
  return error.operation === "subscription";
}

/** Options of {@linkcode connectTo}. */
export interface ConnectOptions {
  /** Logs disconnects, reconnects and server errors. */
  print: (text: string) => void;
  /** Whether to keep retrying while no server is reachable. */
  waitsForServer: boolean;
}

/**
 * Connects to one of the login's servers.
 *
 * @throws {ConnectionFailure} The login or the TLS handshake fails, or no
 * server is reachable and `waitsForServer` is false.
 */
export async function connectTo(
  login: Login,
  { print, waitsForServer }: ConnectOptions,
): Promise<Connection> {
  const library = await importNatsLibrary();
  for (let isFirstAttempt = true;; isFirstAttempt = false) {
    try {
      return new Connection(await connectOnce(library, login), print);
    } catch (error) {
      // Retry here, because the library's `waitOnFirstConnect` would also retry
      // certificate errors.
      const failure = new ConnectionFailure(login, error as Error);
      const shouldRetry = waitsForServer && failure.isUnreachable;
      if (!shouldRetry) throw failure;
      if (isFirstAttempt) {
        print(
          `${failure.message}; trying again. Start it, or set NATS_URL to its address`,
        );
      }
      await new Promise((resolve) => setTimeout(resolve, RETRY_DELAY_MS));
    }
  }
}

/** Makes a single attempt to connect. Rejects with the library's own error. */
export async function connectOnce(
  { connect, credsAuthenticator }: NatsLibrary,
  login: Login,
): Promise<NatsConnection> {
  const { servers, user, password, token, credentials, tls } = login;
  const options: ConnectionOptions = {
    ...RECONNECT_OPTIONS,
    servers: [...servers],
  };
  if (user !== undefined) options.user = user;
  if (password !== undefined) options.pass = password;
  if (token !== undefined) options.token = token;
  if (tls !== undefined) options.tls = tls;
  if (credentials !== undefined) {
    options.authenticator = credsAuthenticator(
      new TextEncoder().encode(credentials),
    );
  }
  const client = await connect(options);
  // Restore the full list: the library drops servers that were unreachable.
  client.setServers([...servers]);
  return client;
}
