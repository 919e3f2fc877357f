/** The addresses of NATS servers, and how to log in. */
import { readFileSync } from "node:fs";
import type { TlsOptions } from "@nats-io/transport-node";
import { UsageError } from "../../util/command_line.ts";

/** The server that is used, and started if necessary, by default. */
export const DEFAULT_SERVER = "127.0.0.1:4222";
/** The port of an address without one. */
const DEFAULT_PORT = "4222";

/** Servers and a login. */
export interface Login {
  /** Host and port of each server. */
  servers: readonly string[];
  user: string | undefined;
  password: string | undefined;
  token: string | undefined;
  /** The content of a credentials file. */
  credentials: string | undefined;
  /** Present if the connection must be encrypted. */
  tls: TlsOptions | undefined;
}

/** The environment variables of a login: those of the program `nats`. */
const VARIABLES = {
  url: "NATS_URL",
  user: "NATS_USER",
  password: "NATS_PASSWORD",
  token: "NATS_TOKEN",
  credentials: "NATS_CREDS",
  ca: "NATS_CA",
  cert: "NATS_CERT",
  key: "NATS_KEY",
} as const;

/** `nats://user:password@host:port`; everything but the host is optional. */
const ADDRESS =
  /^(?:(?<scheme>nats|tls):\/\/)?(?:(?<secret>[^@\s]*)@)?(?<host>\[[\da-f:.]+\]|[^:/?#@\s]+)(?::(?<port>\d+))?\/?$/i;

/**
 * Reads the servers from the option `--nats` and the rest of the login from
 * environment variables, which other users of the machine can't see.
 *
 * @param given The value of `--nats`, if there is one.
 * @param user The value of `--user`, if there is one.
 * @param env The environment variables.
 * @throws {UsageError} An address is wrong, a file can't be read, or the option contains a password.
 */
export function readLogin(
  given: string | undefined,
  user: string | undefined,
  env: Readonly<Record<string, string | undefined>>,
): Login {
  if (given?.includes("@")) {
    throw new UsageError(
      `--nats must not contain a login, which others could read in the list of processes: set ${VARIABLES.url} to the whole URL`,
    );
  }
  const source = given === undefined ? VARIABLES.url : "--nats";
  const addresses = readAddresses(
    source,
    given ?? (env[VARIABLES.url] || DEFAULT_SERVER),
  );
  const [{ login }] = addresses as [Address];
  const [credentials, ca, cert, key] = ([
    "credentials",
    "ca",
    "cert",
    "key",
  ] as const).map((name) => readFile(VARIABLES[name], env));
  const isEncrypted = addresses.some(({ isEncrypted }) => isEncrypted) ||
    [ca, cert, key].some((text) => text !== undefined);
  return {
    servers: addresses.map(({ server }) => server),
    user: user ?? login.user ?? (env[VARIABLES.user] || undefined),
    password: login.password ?? (env[VARIABLES.password] || undefined),
    token: login.token ?? (env[VARIABLES.token] || undefined),
    credentials,
    tls: isEncrypted
      ? { ...ca && { ca }, ...cert && { cert }, ...key && { key } }
      : undefined,
  };
}

/** Reads the file that an environment variable names, if it does. */
function readFile(
  variable: string,
  env: Readonly<Record<string, string | undefined>>,
): string | undefined {
  const path = env[variable];
  if (!path) return undefined;
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw new UsageError(
      `${variable} must name a file that can be read: ${
        (error as Error).message
      }`,
    );
  }
}

/** A server's address, and the login that its URL contains. */
interface Address {
  server: string;
  isEncrypted: boolean;
  /** The text before the `@`. */
  secret: string | undefined;
  login: Partial<Pick<Login, "user" | "password" | "token">>;
}

/** Reads addresses with commas between them. No error shows a part of a text with a login. */
function readAddresses(source: string, text: string): Address[] {
  const parts = text.split(",").map((part) => part.trim());
  const addresses = parts.map(readAddress);
  const [first] = addresses;
  // After a comma in a password, its parts may look like addresses.
  const isValid = (one: Address | undefined) =>
    one !== undefined && [undefined, first?.secret].includes(one.secret);
  if (addresses.every(isValid)) return addresses as Address[];
  throw new UsageError(
    text.includes("@")
      ? `${source} must be nats://USER:PASSWORD@HOST:PORT, with one login for all servers: write , @ % and spaces in a password as %2C %40 %25 and %20, or set ${VARIABLES.password}`
      : `${source} must be HOST:PORT with a port up to 65535, such as ${DEFAULT_SERVER}, not '${
        parts[addresses.indexOf(undefined)]
      }'`,
  );
}

function readAddress(text: string): Address | undefined {
  const { scheme, secret, host, port = DEFAULT_PORT } =
    ADDRESS.exec(text)?.groups ?? {};
  if (host === undefined || Number(port) > 65_535) return undefined;
  try {
    const [name, ...rest] = (secret ?? "").split(":").map(decodeURIComponent);
    return {
      server: `${host}:${port}`,
      isEncrypted: scheme?.toLowerCase() === "tls",
      secret,
      login: !name ? {} : rest.length === 0
        ? { token: name } // as all NATS clients read it
        : { user: name, password: rest.join(":") },
    };
  } catch {
    return undefined; // a % without two digits
  }
}

/** How another command logs in as this one does. */
export interface SameLogin {
  /** Its options, without secrets. */
  options: Readonly<Record<string, string>>;
  /** The environment variables that it needs, too. */
  variables: readonly string[];
}

/**
 * Returns how a command in another terminal, without this one's environment
 * variables, logs in to the same server.
 *
 * @param given The value of `--nats`, if there is one.
 * @param user The value of `--user`, if there is one.
 * @param env The environment variables.
 */
export function sameLogin(
  given: string | undefined,
  user: string | undefined,
  env: Readonly<Record<string, string | undefined>>,
): SameLogin {
  const { url, user: userVariable, ...others } = VARIABLES;
  const servers = given ?? (env[url] || undefined);
  const isSecret = servers?.includes("@") === true;
  const needed = [
    ...isSecret ? [url] : [],
    ...user === undefined ? [userVariable] : [],
    ...Object.values(others),
  ];
  return {
    options: {
      ...servers === undefined || isSecret ? {} : { "--nats": servers },
      ...user === undefined ? {} : { "--user": user },
    },
    variables: needed.filter((name) => env[name]),
  };
}

/** Whether a login consists of more than an address. */
export function hasSecret(login: Login): boolean {
  const { user, password, token, credentials, tls } = login;
  return [user, password, token, credentials, tls]
    .some((part) => part !== undefined);
}

/** Formats the servers' addresses for a log line. */
export function showServers({ servers }: Login): string {
  return servers.join(", ");
}

/**
 * Removes the login from the environment variables, so that programs started
 * from now on don't get it.
 *
 * @param env The environment variables.
 */
export function forgetLogin(env: Record<string, string | undefined>): void {
  for (const name of Object.values(VARIABLES)) delete env[name];
}
