/**
 * Feeds the node with mutated conversations, through the whole input path, and
 * compares each message that it sends, and its counters, with what an
 * independent reading of the rules predicts.
 */
import { setImmediate } from "node:timers";
import { TextLineStream } from "@std/streams/text-line-stream";
import { callbacks, type LogLevel, MAX_DEPTH, Node } from "../../../lib/mod.ts";
import {
  findUnreadableNumber,
  hasChangedNumber,
} from "../../../lib/core/rpc/exact_numbers.ts";
import { Random } from "../../../lib/util/random.ts";
import { type Input, type Output, serve } from "../../../lib/core/stdio/mod.ts";
import { linesOf, NodeProcess } from "../../support/node_process.ts";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";
import { numberIn } from "../../../lib/util/usage.ts";
import { readTask } from "../../../scripts/options.ts";

// deno-lint-ignore no-explicit-any
type Json = any;

/** Number of lines per conversation. Each conversation starts with a new node. */
const CONVERSATION = 20_000;
/** One in this many conversations uses a real process. */
const PROCESS_EVERY = 20;
const MAX_LINE_BYTES = 150_000;
/** Maximum growth of the heap since the first conversations, in bytes. */
const HEAP_GROWTH = 32 * 1024 * 1024;
/** Maximum memory of the process, in bytes. */
const PROCESS_MEMORY = 512 * 1024 * 1024;

const encoder = new TextEncoder();

/** Random choices, determined by a seed. */
class Choices extends Random {
  constructor(seed: number) {
    super(seed, "fuzz");
  }

  /** True once in `n` times. */
  once(n: number): boolean {
    return this.int(n) === 0;
  }

  bytes(count: number): Uint8Array<ArrayBuffer> {
    return Uint8Array.from({ length: count }, () => this.int(256));
  }
}

const TYPES = [
  "init",
  "echo",
  "pending_count",
  "send_fire_forget",
  "stats",
  "echo_ok",
  "error",
  "nope",
  "constructor",
  "__proto__",
  "toString",
  "",
];

/** The longest destination of an RPC that a node accepts. */
const MAX_TARGET = 255;

const VALUES = [
  ..."null true false 0 -0 1 -1 1.5 1e2 1e-400 1e400 -1e400 0.1e1".split(" "),
  ..."4294967296 9007199254740991 9007199254740992 18446744073709551616".split(
    " ",
  ),
  "1".repeat(400),
  ...['""', '"n1"', '"n2"', '"echo"', '"__proto__"', '"\\n\\u0000\\u001b[2J"'],
  ...['"\\ud800"', '"\\udfff\\ud83e"', '"å∂🦕\u2028"', '"\ufeff"', '"\ufffd"'],
  ...["[]", "{}", "[[],[[]]]", '{"type":"x"}', '{"a":{"b":[1,{"c":null}]}}'],
  ...['{"__proto__":1}', '{"__proto__":{"type":"echo"},"constructor":[]}'],
  ...['["n1"]', '["n1","n2"]', '["n1",2]', '{"toJSON":1}', '{"length":-1}'],
];

/** Generates mostly valid lines and mutates them. */
class Generator {
  readonly #random: Choices;
  /** Returns the latest RPC ids of the node, to generate replies. */
  readonly #rpcs: () => readonly [id: number, dest: string][];
  #last = "";

  constructor(
    random: Choices,
    rpcs: () => readonly [id: number, dest: string][],
  ) {
    this.#random = random;
    this.#rpcs = rpcs;
  }

  /** Generates the bytes of a line, which may contain newlines. */
  line(): Uint8Array<ArrayBuffer> {
    const random = this.#random;
    const kind = random.int(100);
    if (kind < 3) return random.bytes(random.int(60));
    if (kind < 8) return encoder.encode(random.pick(["", "\r", " ", "\ufeff"]));
    if (random.once(5000)) {
      return encoder.encode(this.#message().padEnd(MAX_LINE_BYTES + 1));
    }
    const text = this.#message();
    // The result for a deeply nested line depends on the position of the mutation.
    if (text.length > 2 * MAX_DEPTH) return encoder.encode(text);
    const last = this.#last;
    this.#last = text;
    if (kind < 70) return encoder.encode(text + (kind < 15 ? "\r" : ""));
    return this.#broken(text, last);
  }

  /** Generates any JSON text, sometimes deeply nested. */
  #value(): string {
    const random = this.#random;
    if (random.once(3000)) return "[".repeat(60_000) + "]".repeat(60_000);
    if (random.once(10)) {
      const depth = random.int(200);
      return '{"a":['.repeat(depth) + this.#value() + "]}".repeat(depth);
    }
    return random.pick(VALUES);
  }

  #message(): string {
    const random = this.#random;
    const body: [string, string][] = [];
    const rpcs = this.#rpcs();
    let src = random.pick(["c1", "c2", "n2", "n3"]);
    if (rpcs.length > 0 && random.once(8)) {
      const [id, dest] = random.pick(rpcs);
      if (!random.once(10)) src = dest;
      const type = random.pick(["echo_ok", "error"]);
      body.push(["type", `"${type}"`], ["in_reply_to", String(id)]);
      if (type === "error") body.push(["code", "11"], ["text", '"no"']);
    } else {
      const type = random.pick(TYPES);
      body.push(["type", JSON.stringify(type)]);
      if (!random.once(20)) body.push(["msg_id", String(random.int(1e6))]);
      if (type === "init") {
        const id = random.pick(['"n1"', '"n1"', '"n1"', '"n9"', "1"]);
        body.push(["node_id", id], ["node_ids", '["n1","n2","n3"]']);
      } else if (type === "echo") body.push(["echo", this.#value()]);
      else if (type === "send_fire_forget") {
        body.push(
          ["target", random.pick(['"n2"', '"n3"'])],
          ["payload", `{"type":"echo","echo":${this.#value()}}`],
        );
      }
    }
    const parts: [string, string][] = [
      ["src", JSON.stringify(src)],
      ["dest", '"n1"'],
      ["body", ""],
    ];
    for (const fields of [parts, body]) {
      if (random.once(8)) { // any value in any place
        const field = random.pick(fields);
        const change = random.int(4);
        if (change === 0) fields.splice(fields.indexOf(field), 1);
        else if (change === 1) fields.push([field[0], this.#value()]);
        else field[1] = this.#value();
      }
      if (random.once(30)) fields.push(["__proto__", this.#value()]);
    }
    const object = (fields: [string, string][]) =>
      `{${fields.map(([key, value]) => `"${key}":${value}`).join(",")}}`;
    return object(parts.map(([key, value]) => [key, value || object(body)]));
  }

  #broken(text: string, other: string): Uint8Array<ArrayBuffer> {
    const random = this.#random;
    const at = random.int(text.length + 1);
    switch (random.int(6)) {
      case 0:
        return encoder.encode(text.slice(0, at));
      case 1:
        return encoder.encode(text.slice(at));
      case 2:
        return encoder.encode(
          text.slice(0, at) + other.slice(random.int(other.length + 1)),
        );
      case 3:
        return encoder.encode(
          text.slice(0, at) + random.pick(VALUES) + text.slice(at),
        );
      default: {
        const bytes = encoder.encode(text);
        for (let flips = random.int(4); flips >= 0; flips--) {
          bytes[random.int(bytes.length)]! ^= 1 << random.int(8);
        }
        return bytes;
      }
    }
  }
}

/** An expected message. Its body lacks fields that can't be predicted. */
interface Expected {
  src: string;
  dest: string;
  body: Json;
  whole?: boolean;
}

const isObject = (value: unknown): value is Json =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const isId = (value: unknown) => typeof value === "string" && value !== "";
const isMsgId = (value: unknown) =>
  Number.isSafeInteger(value) && value as number >= 0;

/** Predicts the result of each line, independently of the implementation. */
class Oracle {
  readonly counts = { lines: 0, empty: 0, invalid: 0, received: 0, replies: 0 };
  /** The lines that aren't JSON, or are skipped, but may still count as replies. */
  possibleReplies = 0;
  /** The latest RPCs of the node. */
  readonly rpcs: [id: number, dest: string][] = [];
  registered = 0;
  readonly #expected: Expected[] = [];
  #at = 0;
  #nodeId: string | undefined;
  #nodeIds = "";
  #nextMsgId = 0;
  #rest = new Uint8Array();

  /** Expected messages that have not arrived yet. */
  get outstanding(): number {
    return this.#expected.length - this.#at;
  }

  /** Handles a chunk of the node's input. */
  feed(chunk: Uint8Array, end = false): void {
    const bytes = new Uint8Array(this.#rest.length + chunk.length);
    bytes.set(this.#rest);
    bytes.set(chunk, this.#rest.length);
    let start = 0;
    for (;;) {
      const newline = bytes.indexOf(10, start);
      if (newline === -1) break;
      this.#line(bytes.subarray(start, newline), true);
      start = newline + 1;
    }
    this.#rest = bytes.slice(start);
    if (end && this.#rest.length > 0) this.#line(this.#rest, false);
  }

  /** Compares a line of output with the next expected message. */
  check(line: string): void {
    const expected = this.#expected[this.#at++];
    if (!expected) throw new Error(`one message too many: ${line}`);
    if (this.#at === 10_000) this.#expected.splice(0, this.#at), this.#at = 0;
    const { src, dest, body } = JSON.parse(line);
    const keys = Object.keys(expected.body);
    if (
      src !== expected.src || dest !== expected.dest ||
      (expected.whole && keys.length !== Object.keys(body).length) ||
      keys.some((key) =>
        JSON.stringify(body[key]) !== JSON.stringify(expected.body[key])
      )
    ) {
      throw new Error(
        `sent ${line.slice(0, 300)}, not ${
          JSON.stringify(expected).slice(0, 300)
        }`,
      );
    }
  }

  #line(bytes: Uint8Array, ended: boolean): void {
    const { counts } = this;
    const first = counts.lines++ === 0;
    let text: string;
    try {
      if (bytes.length > MAX_LINE_BYTES) throw new Error("too long");
      text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: !first })
        .decode(bytes);
    } catch {
      counts.invalid++;
      this.#countPossibleReply(new TextDecoder().decode(bytes));
      return;
    }
    if (ended && text.endsWith("\r")) text = text.slice(0, -1);
    if (text === "") {
      counts.empty++;
      return;
    }
    let message: Json;
    try {
      message = JSON.parse(text);
    } catch {
      this.#countPossibleReply(text);
    }
    for (
      const key of isObject(message?.body) ? ["msg_id", "in_reply_to"] : []
    ) {
      if (message.body[key] === null) delete message.body[key];
    }
    if (
      this.#isMessage(message) && depthOf(text) <= MAX_DEPTH &&
      // `exact_numbers_test.ts` checks this rule.
      !(hasChangedNumber(text, message.body) && findUnreadableNumber(text))
    ) {
      counts.received++;
      if (message.body.in_reply_to === undefined) this.#request(message);
      else counts.replies++;
    } else {
      counts.invalid++;
      const { src, dest, body } = message ?? {};
      const isReply = typeof src === "string" &&
        Number.isSafeInteger(body?.in_reply_to);
      if (isReply && this.#nodeId !== undefined) counts.replies++;
      if (!isId(src) || !isObject(body) || !isMsgId(body.msg_id)) return;
      if (
        body.in_reply_to !== undefined && isMsgId(body.in_reply_to)
      ) return; // a reply gets no reply
      const from = this.#nodeId ?? (isId(dest) ? dest : undefined);
      if (from !== undefined) this.#error(from, src, body.msg_id, 12);
    }
  }

  /** `reply_finder_test.ts` checks which of these lines are replies. */
  #countPossibleReply(text: string): void {
    if (/^\s*\{.*"in_reply_to".*\}/s.test(text)) this.possibleReplies++;
  }

  #isMessage(message: Json): boolean {
    return isObject(message) && isId(message.src) && isId(message.dest) &&
      isObject(message.body) && typeof message.body.type === "string" &&
      ["msg_id", "in_reply_to"].every((key) =>
        message.body[key] === undefined || isMsgId(message.body[key])
      );
  }

  #request({ src, dest, body }: Json): void {
    const { type, msg_id } = body;
    const from = this.#nodeId ?? dest;
    const error = (code: number) => this.#error(from, src, msg_id, code);
    const reply = (fields: Json, whole = true) => {
      if (msg_id === undefined) return;
      this.#expect(from, src, {
        type: `${type}_ok`,
        ...fields,
        in_reply_to: msg_id,
      }, whole);
    };
    if (type === "init") {
      const { node_id, node_ids } = body;
      const ids = JSON.stringify(node_ids);
      if (
        !isId(node_id) || !Array.isArray(node_ids) ||
        node_ids.some((id) => typeof id !== "string") ||
        this.#nodeId !== undefined &&
          (this.#nodeId !== node_id || this.#nodeIds !== ids)
      ) return error(12);
      this.#nodeId = node_id;
      this.#nodeIds = ids;
      if (msg_id === undefined) return;
      this.#expect(
        node_id,
        src,
        { type: "init_ok", in_reply_to: msg_id },
        true,
      );
    } else if (this.#nodeId === undefined) error(11);
    else if (type === "echo") {
      reply("echo" in body ? { echo: body.echo } : {});
    } else if (type === "pending_count" || type === "stats") reply({}, false);
    else if (type === "send_fire_forget") {
      const { target, payload } = body;
      if (
        !isId(target) || target.length > MAX_TARGET || !isObject(payload) ||
        typeof payload.type !== "string" ||
        (payload.in_reply_to ?? undefined) !== undefined
      ) return error(12);
      delete payload.in_reply_to;
      const id = this.#expect(from, target, payload, true);
      this.rpcs.push([id, target]);
      this.registered++;
      if (this.rpcs.length > 200) this.rpcs.splice(0, 100);
      reply({}, false);
    } else error(10);
  }

  #error(src: string, dest: string, in_reply_to: unknown, code: number): void {
    if (in_reply_to === undefined) return;
    this.#expect(src, dest, { type: "error", code, in_reply_to }, false);
  }

  #expect(src: string, dest: string, body: Json, whole: boolean): number {
    const msg_id = this.#nextMsgId++;
    this.#expected.push({ src, dest, body: { ...body, msg_id }, whole });
    return msg_id;
  }
}

/** JSON without its strings. */
const withoutStrings = (json: string) =>
  json.replace(/"(?:[^"\\]|\\.)*"/gs, "");

/** Returns the nesting depth of JSON text. */
function depthOf(json: string): number {
  let depth = 0;
  let deepest = 0;
  for (const [bracket] of withoutStrings(json).matchAll(/[[\]{}]/g)) {
    depth += "[{".includes(bracket) ? 1 : -1;
    deepest = Math.max(deepest, depth);
  }
  return deepest;
}

/** A conversation: chunks of input, and the oracle that predicts the output. */
class Conversation {
  readonly oracle = new Oracle();
  readonly random: Choices;
  readonly #generator: Generator;
  readonly #lines: number;
  readonly #open: boolean;
  #buffer = new Uint8Array();
  #ended = false;

  /** The last line of an `open` conversation may lack its newline. */
  constructor(seed: number, lines: number, open: boolean) {
    this.#open = open;
    this.random = new Choices(seed);
    this.#generator = new Generator(this.random, () => this.oracle.rpcs);
    this.#lines = lines;
  }

  /** Returns the next input, up to the given number of bytes; `null` at the end. */
  next(room: number): Uint8Array<ArrayBuffer> | null {
    const { random, oracle } = this;
    const size = Math.min(
      room,
      1 + random.int(random.pick([1, 10, 1000, 100_000])),
    );
    const parts = [this.#buffer];
    let bytes = this.#buffer.length;
    while (bytes < size && !this.#ended) {
      const line = this.#generator.line();
      this.#ended = oracle.counts.lines >= this.#lines;
      const end = this.#ended && this.#open && random.once(2)
        ? new Uint8Array()
        : encoder.encode("\n");
      oracle.feed(line);
      oracle.feed(end, this.#ended);
      parts.push(line, end);
      bytes += line.length + end.length;
    }
    if (bytes === 0) return null;
    const all = new Uint8Array(bytes);
    let at = 0;
    for (const part of parts) {
      all.set(part, at);
      at += part.length;
    }
    this.#buffer = all.slice(size);
    return all.slice(0, size);
  }

  /** Compares the node's counters with the predicted ones. */
  settle(stats: Json, more = 0): void {
    const { oracle } = this;
    const { lines, empty, invalid, received, replies } = oracle.counts;
    const counted = stats.replied + stats.late + stats.duplicate + stats.stray +
      stats.unknown;
    const checks: [what: string, actual: unknown, expected: unknown][] = [
      ["messages to come", oracle.outstanding, 0],
      ["received", stats.received - more, received],
      ["invalid_lines", stats.invalid_lines, invalid],
      [
        "received + invalid + empty",
        stats.received - more + stats.invalid_lines + empty,
        lines,
      ],
      ["registered", stats.registered, oracle.registered],
      [
        "replied + reaped + cancelled + pending",
        stats.replied + stats.reaped + stats.cancelled + stats.pending,
        stats.registered,
      ],
      [
        "replied + late + duplicate + stray + unknown",
        counted,
        Math.min(Math.max(counted, replies), replies + oracle.possibleReplies),
      ],
    ];
    for (const [what, actual, expected] of checks) {
      if (actual !== expected) {
        throw new Error(`${what}: ${actual}, not ${expected}`);
      }
    }
  }
}

/** The result of a conversation. */
export interface Outcome {
  /** Number of lines by predicted kind. */
  counts: Oracle["counts"];
  /** The node's counters. */
  stats: Json;
}

/** Runs a conversation with a node in this process, with a virtual clock. */
export async function converse(seed: number, lines: number): Promise<Outcome> {
  const conversation = new Conversation(seed, lines, true);
  const { oracle, random } = conversation;
  const clock = new VirtualClock();
  const log = (_: LogLevel, text: string) => {
    if (/stopped|failed/.test(text)) problems.push(text);
  };
  const problems: string[] = [];
  const node = new Node({ clock, rpcTimeoutMs: 50, log, firstMsgId: 0 });
  callbacks(node);
  let rest = "";
  let broken: unknown;
  const input: Input = {
    async read(buffer) {
      await new Promise<void>((resolve) =>
        random.once(20) ? setImmediate(resolve) : resolve()
      );
      if (broken) throw broken;
      clock.advance(random.int(3));
      const chunk = conversation.next(buffer.length);
      if (chunk) buffer.set(chunk);
      return chunk && chunk.length;
    },
  };
  const decoder = new TextDecoder();
  const output: Output = {
    write(bytes) {
      const count = random.once(5)
        ? 1 + random.int(bytes.length)
        : bytes.length;
      rest += decoder.decode(bytes.subarray(0, count), { stream: true });
      const end = rest.lastIndexOf("\n") + 1;
      try {
        for (const line of rest.slice(0, end).split("\n").slice(0, -1)) {
          oracle.check(line);
        }
      } catch (error) {
        broken ??= error;
      }
      rest = rest.slice(end);
      return Promise.resolve(count);
    },
  };
  const code = await serve(node, {
    lines: new TextLineStream(),
    input,
    output,
    maxLineBytes: MAX_LINE_BYTES,
    log,
  });
  if (broken) throw broken;
  if (code !== 0) throw new Error(`exit code ${code}: ${problems.at(-1)}`);
  if (rest !== "") throw new Error(`half a message: ${rest}`);
  const stats = node.stats();
  conversation.settle(stats);
  return { counts: oracle.counts, stats };
}

/** Runs a conversation with a real process. */
export async function converseWithProcess(
  seed: number,
  lines: number,
): Promise<Outcome> {
  const conversation = new Conversation(seed, lines, false);
  const { oracle } = conversation;
  const node = new NodeProcess(
    "--rpc-timeout",
    "50",
    "--max-line-bytes",
    String(MAX_LINE_BYTES),
    "--log-level",
    "warn",
  );
  const writing = (async () => {
    for (;;) {
      const chunk = conversation.next(65_536);
      if (chunk === null) break;
      await node.write(chunk);
    }
    await node.write(
      `{"src":"fuzz","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1","n2","n3"]}}\n`,
    );
    await node.request({ type: "stats", msg_id: 2 }, "fuzz");
  })();
  for (;;) {
    const line = await node.nextLine();
    if (line.includes('"dest":"fuzz"')) {
      await writing;
      const { body } = JSON.parse(line);
      if (body.in_reply_to === 1) continue; // init_ok, or that it was another one
      const memory = memoryMax(node.child.pid);
      const { code, rest, stderr } = await node.end();
      linesOf(stderr);
      if (code !== 0 || rest.length > 0) throw new Error(`exit code ${code}`);
      if (memory > PROCESS_MEMORY) throw new Error(`${memory} bytes of memory`);
      conversation.settle(body, 2);
      return { counts: oracle.counts, stats: body };
    }
    oracle.check(line);
  }
}

/** Collects all garbage if the task runs with `--expose-gc`. */
function collectGarbage(): void {
  (globalThis as { gc?: () => void }).gc?.();
}

/** Returns the peak memory of a process in bytes; only on Linux. */
function memoryMax(pid: number): number {
  if (Deno.build.os !== "linux") return 0;
  // `cat` can read it without all permissions for Deno.
  const { stdout } = new Deno.Command("cat", { args: [`/proc/${pid}/status`] })
    .outputSync();
  const status = new TextDecoder().decode(stdout);
  return Number(status.match(/^VmHWM:\s+(\d+)/m)![1]) * 1024;
}

async function main(): Promise<void> {
  const { values } = readTask({
    name: "deno task verify fuzz",
    does:
      "feeds a node with mutated conversations, and checks all its messages",
    flags: {
      lines: {
        value: "N",
        help: "number of lines",
        default: 1_000_000,
        parse: numberIn({ min: 1 }),
      },
      seed: {
        value: "N",
        help:
          "the first conversation's seed (default: a random one, which is printed)",
        parse: numberIn({ min: 0 }),
      },
      process: {
        help:
          `use a real process for every conversation, not one in ${PROCESS_EVERY}: the binary that GYRE_BIN names, or deno run`,
      },
    },
  });
  const { lines, seed = Math.floor(Math.random() * 1e9) } = values;
  console.log(`seed ${seed}`);
  const total: Record<string, number> = {};
  let heap = Infinity;
  for (let k = 0; k * CONVERSATION < lines; k++) {
    const count = Math.min(CONVERSATION, lines - k * CONVERSATION);
    const real = values.process || k % PROCESS_EVERY === PROCESS_EVERY - 1;
    try {
      const { counts, stats } = await (real ? converseWithProcess : converse)(
        seed + k,
        count,
      );
      for (const [key, value] of Object.entries({ ...stats, ...counts })) {
        total[key] = (total[key] ?? 0) + (value as number);
      }
      collectGarbage();
      const { heapUsed } = Deno.memoryUsage();
      if (k < 5) heap = heapUsed;
      if (heapUsed > heap + HEAP_GROWTH) {
        throw new Error(`the heap grew from ${heap} to ${heapUsed} bytes`);
      }
    } catch (error) {
      console.error(
        `fuzz: seed ${seed + k}: ${(error as Error).message}
replay: deno task verify fuzz --seed ${seed + k} --lines ${count}${
  real ? " --process" : ""
}`,
      );
      Deno.exit(1);
    }
  }
  const said =
    "lines received invalid empty sent registered replied reaped cancelled late duplicate stray unknown failures"
      .split(" ").map((key) => `${key} ${total[key] ?? 0}`).join(", ");
  console.log(`${said}: all accounted for`);
}

if (import.meta.main) await main();
