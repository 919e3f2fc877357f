/** Encodes a run as text for a link, and decodes it. */
import { show } from "../../core/rpc/message.ts";
import type { NodeOptions } from "../../core/node/node.ts";
import { isObject } from "../../util/is_object.ts";
import { parseJson, stringifyJson } from "../../util/json.ts";
import type { Names } from "../unit/check_options.ts";
import type { SimulationOptions } from "./options.ts";
import type { BytesOptions } from "./cluster/bytes_options.ts";

/** The plain-data options of a {@linkcode Simulation}, which a link can contain. */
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
    | "checksSnapshots"
    | "elections"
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
   * Whether the workload omits some kinds of operation, which the seed chooses.
   *
   * @default {false}
   */
  leavesOut?: boolean;
  /**
   * Whether the library's nodes run undisturbed. By default, the seed may vary
   * them to stress the library: RPCs get random timeouts, and Raft replicas get
   * extra elections, late messages and disks.
   *
   * @default {false}
   */
  isCalm?: boolean;
  /**
   * Whether Raft replicas keep their term, vote and log when they crash.
   * Applies only with `isCalm`.
   *
   * @default {false}
   */
  hasDisks?: boolean;
  /**
   * Whether Raft replicas use the option `plainElections`. Applies only with
   * `isCalm`.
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
/**
 * The maximum length of the uncompressed JSON, in bytes. A short link could
 * otherwise exhaust the memory.
 */
const MAX_JSON_BYTES = 1_000_000;

/** Matches an encoded run, and captures its version and its data in base64url. */
const ENCODED_RUN = /^(\d+)\.([\w-]*)$/;
/** Matches the time that the playground appends to a link, such as "@8321.5". */
const TIME_SUFFIX = /@[\d.]+$/;

const RUN_FIELDS: Names<LinkedRun> = {
  workload: true,
  options: true,
  leavesOut: true,
  isCalm: true,
  hasDisks: true,
  hasPlainElections: true,
  source: true,
};

/**
 * The options that a link may contain. The simulator's own option table is not
 * reused, because importing it would add all checkers to the playground's
 * bundle.
 */
const LINKED_OPTIONS: Names<LinkedOptions> = {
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

const LINKED_NODE_OPTIONS: Names<NonNullable<LinkedOptions["nodeOptions"]>> = {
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
 * Options outside {@linkcode LinkedOptions}, such as functions, are omitted.
 *
 * @example
 * ```ts
 * import { decodeLink, encodeLink } from "./link.ts";
 * import { assertEquals } from "@std/assert";
 *
 * const run = { workload: "echo", options: { seed: 7, nodes: 5 } };
 * const link = await encodeLink(run);
 * assertEquals(await decodeLink(`https://example.org/playground#${link}`), run);
 * ```
 */
export async function encodeLink(run: LinkedRun): Promise<string> {
  const { nodeOptions, bytes } = run.options;
  const options = pick(run.options, LINKED_OPTIONS);
  if (nodeOptions) {
    options["nodeOptions"] = pick(nodeOptions, LINKED_NODE_OPTIONS);
  }
  if (bytes) options["bytes"] = pick(bytes, LINKED_BYTES_OPTIONS);
  const json = stringifyJson({ ...pick(run, RUN_FIELDS), options });
  const deflated = await transformBytes(
    new TextEncoder().encode(json),
    new CompressionStream("deflate"),
  );
  return `${VERSION}.${encodeBase64Url(deflated)}`;
}

/**
 * Decodes a link. The options' values are checked later, by {@linkcode Simulation}.
 *
 * @param link The URL, its fragment, or the result of {@linkcode encodeLink}.
 * @throws {SyntaxError} The link is invalid, is truncated or has an unsupported version.
 */
export async function decodeLink(link: string): Promise<LinkedRun> {
  const url = link.trim();
  const fragment = url.slice(url.indexOf("#") + 1); // the whole string if it has no "#"
  const text = fragment.replace(TIME_SUFFIX, "");
  const [, version, base64] = ENCODED_RUN.exec(text) ?? [];
  if (version === undefined || base64 === undefined) {
    throw unreadableLinkError(`it must be like #1.eJyrVs…, got ${show(text)}`);
  }
  if (Number(version) !== VERSION) {
    throw unreadableLinkError(
      `its format is version ${version}, but this Gyre reads version ${VERSION}`,
    );
  }
  const run = await inflateJson(base64);
  checkRunShape(run);
  return run;
}

async function inflateJson(base64: string): Promise<unknown> {
  try {
    const jsonBytes = await transformBytes(
      decodeBase64Url(base64),
      new DecompressionStream("deflate"),
      MAX_JSON_BYTES,
    );
    return parseJson(
      new TextDecoder("utf-8", { fatal: true }).decode(jsonBytes),
    );
  } catch (error) {
    const isTooLarge = error instanceof RangeError;
    if (isTooLarge) throw unreadableLinkError(error.message);
    throw unreadableLinkError("it has been changed or cut off");
  }
}

function checkRunShape(run: unknown): asserts run is LinkedRun {
  checkFields(run, RUN_FIELDS, "a run");
  const { workload, options, source, ...flags } = run;
  if (typeof workload !== "string") {
    throw unreadableLinkError(
      `'workload' must be a string, got ${show(workload)}`,
    );
  }
  // `checkFields` has rejected unknown fields, so only flags such as `isCalm` remain.
  for (const [name, flag] of Object.entries(flags)) {
    if (typeof flag !== "boolean") {
      throw unreadableLinkError(
        `'${name}' must be true or false, got ${show(flag)}`,
      );
    }
  }
  if (source !== undefined && typeof source !== "string") {
    throw unreadableLinkError(`'source' must be a string, got ${show(source)}`);
  }
  checkFields(options, LINKED_OPTIONS, "'options'");
  const { nodeOptions, bytes } = options;
  if (nodeOptions !== undefined) {
    checkFields(nodeOptions, LINKED_NODE_OPTIONS, "'nodeOptions'");
  }
  if (bytes !== undefined) checkFields(bytes, LINKED_BYTES_OPTIONS, "'bytes'");
}

/** Throws unless a value is an object whose fields all occur in `known`. */
function checkFields(
  value: unknown,
  known: object,
  subject: string,
): asserts value is Record<string, unknown> {
  if (!isObject(value)) {
    throw unreadableLinkError(
      `${subject} must be an object, got ${show(value)}`,
    );
  }
  for (const name of Object.keys(value)) {
    if (Object.hasOwn(known, name)) continue;
    const names = Object.keys(known).join(", ");
    throw unreadableLinkError(
      `${subject} has no '${name}': there are ${names}`,
    );
  }
}

function unreadableLinkError(reason: string): SyntaxError {
  return new SyntaxError(`the link can't be read: ${reason}`);
}

/** Copies those fields of an object that occur in `known`. */
function pick(value: object, known: object): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(value).filter(([name]) => Object.hasOwn(known, name)),
  );
}

function encodeBase64Url(bytes: Uint8Array): string {
  const chars = Array.from(bytes, (byte) => String.fromCharCode(byte));
  const base64 = btoa(chars.join(""));
  return base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

function decodeBase64Url(text: string): Uint8Array<ArrayBuffer> {
  const chars = atob(text.replaceAll("-", "+").replaceAll("_", "/"));
  return Uint8Array.from(chars, (char) => char.charCodeAt(0));
}

/**
 * Passes bytes through a stream.
 *
 * @throws {RangeError} The output exceeds `maxBytes`.
 */
async function transformBytes(
  bytes: Uint8Array<ArrayBuffer>,
  stream: GenericTransformStream,
  maxBytes = Infinity,
): Promise<Uint8Array> {
  let byteCount = 0;
  const sizeLimiter = new TransformStream<Uint8Array, Uint8Array<ArrayBuffer>>({
    transform(chunk, controller) {
      byteCount += chunk.length;
      if (byteCount > maxBytes) {
        throw new RangeError(`it holds more than ${maxBytes} bytes`);
      }
      // The copy is typed as backed by an `ArrayBuffer`, never a shared one.
      controller.enqueue(new Uint8Array(chunk));
    },
  });
  const readable = new Blob([bytes]).stream().pipeThrough(stream)
    .pipeThrough(sizeLimiter);
  return new Uint8Array(await new Response(readable).arrayBuffer());
}
