/** The addresses of NATS servers, and how to log in. */
import { readFileSync } from "node:fs";
import type { TlsOptions } from "@nats-io/transport-node";
import { UsageError } from "../../util/command_line.ts";

/** The default server address. `gyre up` starts a server there if necessary. */
export const DEFAULT_SERVER = "127.0.0.1:4222";
const DEFAULT_PORT = "4222";

/** The server addresses, credentials and TLS settings of a connection. */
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

/**
 * The environment variables of a login. The `nats` command-line tool uses the same
 * names.
 */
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

type Environment = Readonly<Record<string, string | undefined>>;

const MAX_PORT = 65_535;

/** `nats://user:password@host:port`; everything but the host is optional. */
const ADDRESS_PATTERN =
  /^(?:(?<scheme>nats|tls):\/\/)?(?:(?<userInfo>[^@\s]*)@)?(?<host>\[[\da-f:.]+\]|[^:/?#@\s]+)(?::(?<port>\d+))?\/?$/i;

/**
 * Reads a login from the options and the environment. Options take precedence over
 * `NATS_URL`, and a login in that URL over the other variables. Secrets come only
 * from the environment, which other users of the machine can't see.
 *
 * @param natsOption The value of `--nats`, if there is one.
 * @param user The value of `--user`, if there is one.
 * @param env The environment variables.
 * @throws {UsageError} An address is wrong, a file can't be read, or `--nats`
 * contains a login.
 */
export function readLogin(
  natsOption: string | undefined,
  user: string | undefined,
  env: Environment,
): Login {
  if (natsOption?.includes("@")) {
    throw new UsageError(
      `--nats must not contain a login, which others could read in the list of processes: set ${VARIABLES.url} to the whole URL`,
    );
  }
  const source = natsOption === undefined ? VARIABLES.url : "--nats";
  const text = natsOption ?? readVariable("url", env) ?? DEFAULT_SERVER;
  const addresses = parseAddresses(source, text);
  // `parseAddresses` ensures that no later address has a different login.
  const fromUrl = addresses[0]?.login;
  return {
    servers: addresses.map(({ server }) => server),
    user: user ?? fromUrl?.user ?? readVariable("user", env),
    password: fromUrl?.password ?? readVariable("password", env),
    token: fromUrl?.token ?? readVariable("token", env),
    credentials: readFileNamedBy("credentials", env),
    tls: readTls(addresses, env),
  };
}

/** Reads an environment variable, treating an empty value as unset. */
function readVariable(
  name: keyof typeof VARIABLES,
  env: Environment,
): string | undefined {
  return env[VARIABLES[name]] || undefined;
}

/**
 * Reads the file that an environment variable names; `undefined` if the variable
 * is unset.
 */
function readFileNamedBy(
  name: keyof typeof VARIABLES,
  env: Environment,
): string | undefined {
  const path = readVariable(name, env);
  if (path === undefined) return undefined;
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    const { message } = error as Error; // `node:fs` throws only errors
    throw new UsageError(
      `${VARIABLES[name]} must name a file that can be read: ${message}`,
    );
  }
}

/**
 * Returns TLS options if an address starts with `tls://` or any TLS file is
 * configured.
 */
function readTls(
  addresses: readonly Address[],
  env: Environment,
): TlsOptions | undefined {
  const tls: TlsOptions = {};
  let isEncrypted = addresses.some((address) => address.isEncrypted);
  for (const name of ["ca", "cert", "key"] as const) {
    const contents = readFileNamedBy(name, env);
    if (contents === undefined) continue;
    isEncrypted = true;
    // An empty file turns TLS on, but leaves this setting at its default.
    if (contents !== "") tls[name] = contents;
  }
  return isEncrypted ? tls : undefined;
}

/** The parts of a login that a URL can contain. */
type UrlLogin = Partial<Pick<Login, "user" | "password" | "token">>;

/** A server's address, and the login that its URL contains. */
interface Address {
  server: string;
  isEncrypted: boolean;
  /** The text before the `@`. */
  userInfo: string | undefined;
  login: UrlLogin;
}

/**
 * Parses comma-separated addresses. `source` names the option or variable, for
 * errors.
 */
function parseAddresses(source: string, text: string): Address[] {
  const addresses: Address[] = [];
  for (const part of text.split(",")) {
    const address = parseAddress(part.trim());
    if (address === undefined) {
      throw invalidAddressError(source, text, part.trim());
    }
    addresses.push(address);
    // An unescaped comma splits a password into parts that may look like
    // addresses. Catch that by rejecting any login that differs from the first
    // address's login.
    const hasDifferentLogin = address.userInfo !== undefined &&
      address.userInfo !== addresses[0]?.userInfo;
    if (hasDifferentLogin) throw invalidAddressError(source, text, part);
  }
  return addresses;
}

/**
 * Creates the error for an invalid address. Quotes `part` only if `text` can't
 * contain a password.
 */
function invalidAddressError(
  source: string,
  text: string,
  part: string,
): UsageError {
  const expected = text.includes("@")
    ? `nats://USER:PASSWORD@HOST:PORT, with one login for all servers: write , @ % and spaces in a password as %2C %40 %25 and %20, or set ${VARIABLES.password}`
    : `HOST:PORT with a port up to ${MAX_PORT}, such as ${DEFAULT_SERVER}, not '${part}'`;
  return new UsageError(`${source} must be ${expected}`);
}

function parseAddress(text: string): Address | undefined {
  const { scheme, userInfo, host, port = DEFAULT_PORT } =
    ADDRESS_PATTERN.exec(text)?.groups ?? {};
  if (host === undefined || Number(port) > MAX_PORT) return undefined;
  try {
    return {
      server: `${host}:${port}`,
      isEncrypted: scheme?.toLowerCase() === "tls",
      userInfo,
      login: parseUserInfo(userInfo),
    };
  } catch {
    return undefined; // malformed percent-encoding
  }
}

/** Parses "user:password". As in other NATS clients, text without a colon is a token. */
function parseUserInfo(userInfo = ""): UrlLogin {
  const [userOrToken, ...passwordParts] = userInfo.split(":").map(
    decodeURIComponent,
  );
  if (!userOrToken) return {};
  if (passwordParts.length === 0) return { token: userOrToken };
  return { user: userOrToken, password: passwordParts.join(":") };
}

/**
 * The options and environment variables that another command needs to reuse this
 * login.
 */
export interface LoginInstructions {
  /** Command-line options, which never contain secrets. */
  options: Readonly<Record<string, string>>;
  /** The names of the environment variables that must also be set. */
  variables: readonly string[];
}

/**
 * Returns the options and variables that a command in another terminal needs to
 * log in to the same server.
 *
 * @param natsOption The value of `--nats`, if there is one.
 * @param user The value of `--user`, if there is one.
 * @param env The environment variables.
 */
export function buildLoginInstructions(
  natsOption: string | undefined,
  user: string | undefined,
  env: Environment,
): LoginInstructions {
  const { url: urlVariable, user: userVariable, ...otherVariables } = VARIABLES;
  const options: Record<string, string> = {};
  const variables: string[] = [];

  const servers = natsOption ?? readVariable("url", env);
  const mayContainSecret = servers?.includes("@");
  if (mayContainSecret) variables.push(urlVariable);
  else if (servers !== undefined) options["--nats"] = servers;

  if (user === undefined) variables.push(userVariable);
  else options["--user"] = user;

  variables.push(...Object.values(otherVariables));
  const isSet = (name: string) => Boolean(env[name]);
  return { options, variables: variables.filter(isSet) };
}

/**
 * Whether a login has a user name, a password, a token, a credentials file or
 * TLS settings.
 */
export function hasCredentialsOrTls(login: Login): boolean {
  const { user, password, token, credentials, tls } = login;
  return [user, password, token, credentials, tls]
    .some((part) => part !== undefined);
}

/** Formats the servers' addresses for a log line. */
export function showServers({ servers }: Login): string {
  return servers.join(", ");
}

/**
 * Deletes the login's environment variables, so that child processes don't inherit
 * them.
 *
 * @param env The environment variables.
 */
export function forgetLogin(env: Record<string, string | undefined>): void {
  for (const name of Object.values(VARIABLES)) delete env[name];
}
