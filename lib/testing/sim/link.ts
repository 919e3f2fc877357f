/** Encodes a run as text for a link. */
import { show } from "../../core/rpc/message.ts";
import type { NodeOptions } from "../../core/node/node.ts";
import type { Names } from "../unit/check_options.ts";
import type { SimulationOptions } from "./options.ts";
import type { BytesOptions } from "./cluster/bytes_options.ts";

/** The options of a {@linkcode Simulation} that a link contains: those that are plain data. */
export interface LinkedOptions extends
  Omit<
    SimulationOptions,
    | "setUp"
    | "nodeOptions"
    | "nodeClass"
    | "services"
    | "bytes"
    | "crashes"
    | "clientsPerNode"
    | "workload"
    | "checks"
    | "onTrace"
    | "onLog"
  > {
  /** Options of the nodes. */
  nodeOptions?: Pick<
    NodeOptions,
    | "rpcTimeoutMs"
    | "reapIntervalMs"
    | "inputGraceMs"
    | "maxPending"
    | "maxRunning"
    | "firstMsgId"
  >;
  /** Sends messages as bytes. */
  bytes?: Omit<BytesOptions, "lines"> | undefined;
}

/** The contents of a link. */
export interface LinkedRun {
  /** The name of the workload, such as "echo". It also selects the nodes' code. */
  workload: string;
  /** The simulation's options. */
  options: LinkedOptions;
  /**
   * Whether the seed removes some kinds of operations.
   *
   * @default {false}
   */
  leavesOut?: boolean;
  /**
   * Whether the library's nodes run as they are. By default, the seed may vary them, in
   * order to test the library: with random timeouts of RPCs, and for Raft with extra
   * elections, late messages and disks.
   *
   * @default {false}
   */
  isCalm?: boolean;
  /**
   * Whether calm Raft replicas keep their term, vote and log when they crash.
   *
   * @default {false}
   */
  hasDisks?: boolean;
  /**
   * Whether calm Raft replicas have the option `plainElections`.
   *
   * @default {false}
   */
  hasPlainElections?: boolean;
  /**
   * The source code of a node, used instead of the workload's own node.
   *
   * @default none
   */
  source?: string;
}

/** The version of the format, at the start of a link. */
const VERSION = 1;
/** The maximum length of the uncompressed JSON, in bytes. A short link could otherwise exhaust the memory. */
const MAX_BYTES = 1_000_000;

const FIELDS: Names<LinkedRun> = {
  workload: true,
  options: true,
  leavesOut: true,
  isCalm: true,
  hasDisks: true,
  hasPlainElections: true,
  source: true,
};

/** Importing the simulator's table of checks would put all checkers into the playground's page. */
const OPTIONS: Names<LinkedOptions> = {
  seed: true,
  nodes: true,
  nodeOptions: true,
  network: true,
  bytes: true,
  faults: true,
  needs: true,
  recoveryMs: true,
  topology: true,
  operations: true,
  burst: true,
  clients: true,
  durationMs: true,
  clientTimeoutMs: true,
  quietMs: true,
  onlyFaults: true,
  onlyOperations: true,
  maxEvents: true,
  interventions: true,
};

const NODE_OPTIONS: Names<NonNullable<LinkedOptions["nodeOptions"]>> = {
  rpcTimeoutMs: true,
  reapIntervalMs: true,
  inputGraceMs: true,
  maxPending: true,
  maxRunning: true,
  firstMsgId: true,
};

const LINKED_BYTES_OPTIONS: Names<NonNullable<LinkedOptions["bytes"]>> = {
  maxLineBytes: true,
  maxOutputBytes: true,
};

/**
 * Encodes a run for the fragment of a URL: a version, a full stop, and the run's
 * JSON, compressed with a checksum (RFC 1950) and in base64url (RFC 4648).
 * Options that are not plain data, such as functions, are omitted.
 *
 * @example
 * ```ts
 * import { decodeLink, encodeLink } from "@gyre/node/sim";
 * import { assertEquals } from "@std/assert";
 *
 * const run = { workload: "echo", options: { seed: 7, nodes: 5 } };
 * const link = await encodeLink(run);
 * assertEquals(await decodeLink(`https://example.org/playground#${link}`), run);
 * ```
 */
export async function encodeLink(run: LinkedRun): Promise<string> {
  const { nodeOptions, bytes } = run.options;
  const options = {
    ...only(run.options, OPTIONS),
    ...nodeOptions && { nodeOptions: only(nodeOptions, NODE_OPTIONS) },
    ...bytes && { bytes: only(bytes, LINKED_BYTES_OPTIONS) },
  };
  const json = JSON.stringify({ ...only(run, FIELDS), options });
  const deflated = await through(
    new TextEncoder().encode(json),
    new CompressionStream("deflate"),
    Infinity,
  );
  const binary = Array.from(deflated, (byte) => String.fromCharCode(byte));
  const base64 = btoa(binary.join(""));
  return `${VERSION}.${
    base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")
  }`;
}

/**
 * Decodes a link. The options' values are checked later, by {@linkcode Simulation}.
 *
 * @param link The URL, its fragment, or the result of {@linkcode encodeLink}.
 * @throws {SyntaxError} The link is invalid, incomplete or of another version.
 */
export async function decodeLink(link: string): Promise<LinkedRun> {
  // The playground adds the time that it shows, such as @8321.5.
  const text = link.trim().replace(/^[^#]*#/, "").replace(/@[\d.]+$/, "");
  const [, version, base64] = /^(\d+)\.([\w-]*)$/.exec(text) ?? [];
  if (version === undefined || base64 === undefined) {
    throw broken(`it must be like #1.eJyrVs…, got ${show(text)}`);
  }
  if (Number(version) !== VERSION) {
    throw broken(
      `its format is version ${version}, but this Gyre reads version ${VERSION}`,
    );
  }
  let run: unknown;
  try {
    const binary = atob(base64.replaceAll("-", "+").replaceAll("_", "/"));
    const bytes = Uint8Array.from(binary, (char) => char.charCodeAt(0));
    const json = await through(
      bytes,
      new DecompressionStream("deflate"),
      MAX_BYTES,
    );
    run = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(json));
  } catch (error) {
    if (error instanceof RangeError) throw broken(error.message);
    throw broken("it has been changed or cut off");
  }
  return checked(run);
}

function checked(run: unknown): LinkedRun {
  const { workload, options, source, ...flags } = fieldsOf(
    run,
    FIELDS,
    "a run",
  );
  if (typeof workload !== "string") {
    throw broken(
      `'workload' must be a string, got ${show(workload)}`,
    );
  }
  for (const [name, flag] of Object.entries(flags)) {
    if (flag !== undefined && typeof flag !== "boolean") {
      throw broken(`'${name}' must be true or false, got ${show(flag)}`);
    }
  }
  if (source !== undefined && typeof source !== "string") {
    throw broken(`'source' must be a string, got ${show(source)}`);
  }
  const { nodeOptions, bytes } = fieldsOf(options, OPTIONS, "'options'");
  if (nodeOptions !== undefined) {
    fieldsOf(nodeOptions, NODE_OPTIONS, "'nodeOptions'");
  }
  if (bytes !== undefined) fieldsOf(bytes, LINKED_BYTES_OPTIONS, "'bytes'");
  return run as LinkedRun;
}

/** Returns the fields of an object. Unknown fields are an error. */
function fieldsOf(
  value: unknown,
  known: object,
  what: string,
): Record<string, unknown> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    throw broken(`${what} must be an object, got ${show(value)}`);
  }
  const wrong = Object.keys(value).find((name) => !Object.hasOwn(known, name));
  if (wrong === undefined) return value as Record<string, unknown>;
  throw broken(
    `${what} has no '${wrong}': there are ${Object.keys(known).join(", ")}`,
  );
}

function broken(reason: string): SyntaxError {
  return new SyntaxError(`the link can't be read: ${reason}`);
}

function only<T extends object>(value: T, known: object): Partial<T> {
  return Object.fromEntries(
    Object.entries(value).filter(([name, field]) =>
      Object.hasOwn(known, name) && field !== undefined
    ),
  ) as Partial<T>;
}

/** Passes bytes through a stream. */
async function through(
  bytes: Uint8Array<ArrayBuffer>,
  stream: GenericTransformStream,
  maxBytes: number,
): Promise<Uint8Array> {
  let length = 0;
  const limited = new TransformStream<Uint8Array, Uint8Array<ArrayBuffer>>({
    transform(part, controller) {
      length += part.length;
      if (length > maxBytes) {
        throw new RangeError(`it holds more than ${maxBytes} bytes`);
      }
      controller.enqueue(new Uint8Array(part));
    },
  });
  const readable = new Blob([bytes]).stream().pipeThrough(stream)
    .pipeThrough(limited);
  return new Uint8Array(await new Response(readable).arrayBuffer());
}
