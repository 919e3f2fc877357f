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

type Environment = Readonly<Record<string, string | undefined>>;

const MAX_PORT = 65_535;

/** `nats://user:password@host:port`; everything but the host is optional. */
const ADDRESS =
  /^(?:(?<scheme>nats|tls):\/\/)?(?:(?<secret>[^@\s]*)@)?(?<host>\[[\da-f:.]+\]|[^:/?#@\s]+)(?::(?<port>\d+))?\/?$/i;

/**
 * Reads the servers from the option `--nats` and the rest of the login from
 * environment variables, which other users of the machine can't see.
 *
 * @param natsOption The value of `--nats`, if there is one.
 * @param user The value of `--user`, if there is one.
 * @param env The environment variables.
 * @throws {UsageError} An address is wrong, a file can't be read, or the option contains a password.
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
  const addresses = readAddresses(source, text);
  const fromUrl = addresses[0]?.login;
  return {
    servers: addresses.map(({ server }) => server),
    user: user ?? fromUrl?.user ?? readVariable("user", env),
    password: fromUrl?.password ?? readVariable("password", env),
    token: fromUrl?.token ?? readVariable("token", env),
    credentials: readFile("credentials", env),
    tls: readTls(addresses, env),
  };
}

/** An empty variable counts as unset. */
function readVariable(
  name: keyof typeof VARIABLES,
  env: Environment,
): string | undefined {
  return env[VARIABLES[name]] || undefined;
}

/** Reads the file that an environment variable names, if it does. */
function readFile(
  name: keyof typeof VARIABLES,
  env: Environment,
): string | undefined {
  const path = readVariable(name, env);
  if (path === undefined) return undefined;
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    const { message } = error as Error;
    throw new UsageError(
      `${VARIABLES[name]} must name a file that can be read: ${message}`,
    );
  }
}

/** An address with `tls://` turns on encryption, and so does any file for TLS. */
function readTls(
  addresses: readonly Address[],
  env: Environment,
): TlsOptions | undefined {
  const tls: TlsOptions = {};
  let isEncrypted = addresses.some((address) => address.isEncrypted);
  for (const name of ["ca", "cert", "key"] as const) {
    const contents = readFile(name, env);
    if (contents === undefined) continue;
    isEncrypted = true;
    if (contents !== "") tls[name] = contents;
  }
  return isEncrypted ? tls : undefined;
}

/** A server's address, and the login that its URL contains. */
interface Address {
  server: string;
  isEncrypted: boolean;
  /** The text before the `@`. */
  secret: string | undefined;
  login: Partial<Pick<Login, "user" | "password" | "token">>;
}

/** Reads addresses with commas between them. */
function readAddresses(source: string, text: string): Address[] {
  const addresses: Address[] = [];
  for (const part of text.split(",")) {
    const address = readAddress(part.trim());
    if (address === undefined) throw invalidAddress(source, text, part.trim());
    addresses.push(address);
    // A comma in a password splits it into parts that may look like addresses.
    const hasOwnLogin = address.secret !== undefined &&
      address.secret !== addresses[0]?.secret;
    if (hasOwnLogin) throw invalidAddress(source, text, part);
  }
  return addresses;
}

/** The error quotes the invalid part only if the text can't contain a password. */
function invalidAddress(
  source: string,
  text: string,
  part: string,
): UsageError {
  const expected = text.includes("@")
    ? `nats://USER:PASSWORD@HOST:PORT, with one login for all servers: write , @ % and spaces in a password as %2C %40 %25 and %20, or set ${VARIABLES.password}`
    : `HOST:PORT with a port up to ${MAX_PORT}, such as ${DEFAULT_SERVER}, not '${part}'`;
  return new UsageError(`${source} must be ${expected}`);
}

function readAddress(text: string): Address | undefined {
  const { scheme, secret, host, port = DEFAULT_PORT } =
    ADDRESS.exec(text)?.groups ?? {};
  if (host === undefined || Number(port) > MAX_PORT) return undefined;
  try {
    return {
      server: `${host}:${port}`,
      isEncrypted: scheme?.toLowerCase() === "tls",
      secret,
      login: decodeSecret(secret),
    };
  } catch {
    return undefined; // a % without two digits
  }
}

/** Reads "user:password". Like all NATS clients, it takes a text without a colon for a token. */
function decodeSecret(secret = ""): Address["login"] {
  const [name, ...passwordParts] = secret.split(":").map(decodeURIComponent);
  if (!name) return {};
  if (passwordParts.length === 0) return { token: name };
  return { user: name, password: passwordParts.join(":") };
}

/** The options and variables with which another command logs in as this one does. */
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
 * @param natsOption The value of `--nats`, if there is one.
 * @param user The value of `--user`, if there is one.
 * @param env The environment variables.
 */
export function sameLogin(
  natsOption: string | undefined,
  user: string | undefined,
  env: Environment,
): SameLogin {
  const { url, user: userVariable, ...others } = VARIABLES;
  const options: Record<string, string> = {};
  const needed: string[] = [];
  const servers = natsOption ?? readVariable("url", env);
  if (servers?.includes("@")) needed.push(url);
  else if (servers !== undefined) options["--nats"] = servers;
  if (user === undefined) needed.push(userVariable);
  else options["--user"] = user;
  needed.push(...Object.values(others));
  return { options, variables: needed.filter((name) => env[name]) };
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
