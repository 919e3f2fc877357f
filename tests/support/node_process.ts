/**
 * Runs the node as a process: `deno run main.ts`, the binary in GYRE_BIN, or the
 * output of `tests/end_to_end/npm/node_project.ts` in the Node.js that GYRE_NODE names, such as
 * `node`.
 */
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { assert } from "@std/assert";
import { TextLineStream } from "@std/streams/text-line-stream";
import { variable } from "./permissions.ts";
import { root } from "./root.ts";

const binary = variable("GYRE_BIN");
/** The Node.js that runs the nodes; `undefined` for Deno. */
export const nodeJs: string | undefined = variable("GYRE_NODE");

/** The replies to so many requests of `flood` don't fit into a pipe. */
const FILLING_REQUESTS = 3;

/** A JSON message, loosely typed for tests. */
// deno-lint-ignore no-explicit-any
export type Json = any;

/** The command that runs the node in the project's directory. The first argument can be another node's script. */
export function command(...args: string[]): [string, ...string[]] {
  const scripted = args[0]?.endsWith(".ts");
  if (binary && !scripted) return [binary, ...args];
  const [script, ...rest] = scripted ? args : ["main.ts", ...args];
  if (nodeJs) {
    const name = basename(script!).replace(/ts$/, "mjs");
    return [nodeJs, `dist/node/${name}`, ...rest];
  }
  const allowed = scripted
    ? ["--allow-read", "--allow-write", "--allow-run"]
    : [];
  return [Deno.execPath(), "run", "--quiet", ...allowed, script!, ...rest];
}

/** Returns the lines of a node's log. Fails if one of them belongs to a stack trace. */
export function linesOf(stderr: string): string[] {
  const lines = stderr.split("\n").filter((line) => line !== "");
  for (const line of lines) {
    assert(
      /^(gyre|(gyre .+|node|n\d) (error|warn|info|debug)): /.test(line),
      line,
    );
  }
  return lines;
}

/** A running node, read and written line by line. */
export class NodeProcess {
  readonly child: Deno.ChildProcess;
  readonly #stdin: WritableStreamDefaultWriter<Uint8Array<ArrayBuffer>>;
  readonly #lines: ReadableStreamDefaultReader<string>;
  readonly stderr: Promise<string>;
  #said = "";
  #saidMore = Promise.withResolvers<void>();

  /** @param args The node's command-line arguments. */
  constructor(...args: string[]) {
    const [program, ...all] = command(...args);
    this.child = new Deno.Command(program, {
      args: all,
      cwd: root,
      // Some tests stop the node. If it were in our process group when the shell
      // that started the tests exits, the system would send it SIGHUP.
      detached: Deno.build.os !== "windows",
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    this.#stdin = this.child.stdin.getWriter();
    this.#lines = this.child.stdout
      .pipeThrough(new TextDecoderStream())
      .pipeThrough(new TextLineStream()).getReader();
    this.stderr = this.#listen();
  }

  async #listen(): Promise<string> {
    for await (
      const text of this.child.stderr.pipeThrough(new TextDecoderStream())
    ) {
      this.#said += text;
      this.#saidMore.resolve();
      this.#saidMore = Promise.withResolvers();
    }
    return this.#said;
  }

  /** Resolves when stderr contains the text. */
  async logged(text: string): Promise<void> {
    while (!this.#said.includes(text)) {
      await Promise.race([
        this.#saidMore.promise,
        this.stderr.then(() => assert(this.#said.includes(text), this.#said)),
      ]);
    }
  }

  /** Writes text or bytes to the node's stdin as they are. */
  write(input: string | Uint8Array<ArrayBuffer>): Promise<void> {
    return this.#stdin.write(
      typeof input === "string" ? new TextEncoder().encode(input) : input,
    );
  }

  /** Sends a message from a client to n1. */
  request(body: Json, src = "c1"): Promise<void> {
    return this.write(JSON.stringify({ src, dest: "n1", body }) + "\n");
  }

  /**
   * Sends echo requests of 100 kB without reading the replies, until the node accepts no
   * more. A slow machine may end that early, but not before the replies fill the pipe.
   *
   * @returns The number of accepted requests, and a promise for the sending of the rest.
   */
  async flood(count: number): Promise<{ taken: number; rest: Promise<void> }> {
    const echo = "x".repeat(100_000);
    const send = (id: number) =>
      this.request({ type: "echo", msg_id: id, echo });
    let taken = 0;
    while (taken < FILLING_REQUESTS) await send(taken++);
    const rest = (async () => {
      for (; taken < count; taken++) await send(taken);
    })().catch(() => {}); // the node has exited
    for (let before = 0; before < taken;) {
      before = taken;
      await sleep(250);
    }
    return { taken, rest };
  }

  /** The next message from the node. */
  async next(): Promise<Json> {
    return JSON.parse(await this.nextLine());
  }

  /** The next line from the node. */
  async nextLine(): Promise<string> {
    const { done, value } = await this.#lines.read();
    if (done) throw new Error(`stdout ended; stderr: ${await this.stderr}`);
    return value;
  }

  /** Returns the messages up to the reply to a client's request, including the reply. */
  async until(client: string, msgId: number): Promise<Json[]> {
    const messages: Json[] = [];
    do messages.push(await this.next()); while (
      messages.at(-1).dest !== client ||
      messages.at(-1).body.in_reply_to !== msgId
    );
    return messages;
  }

  /** Returns the node's counters. No other messages may be in flight. */
  async stats(): Promise<Json> {
    await this.request({ type: "stats", msg_id: 0 }, "stats");
    return (await this.until("stats", 0)).at(-1).body;
  }

  /** Initializes the node as n1 of a cluster. */
  async init(...nodeIds: string[]): Promise<void> {
    await this.request({
      type: "init",
      msg_id: 1,
      node_id: "n1",
      node_ids: nodeIds,
    }, "c0");
    await this.next();
  }

  /** Ends the input and returns the remaining output. */
  async end(): Promise<{ code: number; rest: Json[]; stderr: string }> {
    await this.#stdin.close();
    return await this.finished();
  }

  /** Waits until the node has exited. */
  async finished(): Promise<{ code: number; rest: Json[]; stderr: string }> {
    const rest = [];
    for (;;) {
      const { done, value } = await this.#lines.read();
      if (done) break;
      rest.push(JSON.parse(value));
    }
    const { code } = await this.child.status;
    await this.#stdin.close().catch(() => {}); // Deno 2.7 calls an open one a leak
    return { code, rest, stderr: await this.stderr };
  }

  /** Stops reading the node's stdout for good. */
  closeStdout(): Promise<void> {
    return this.#lines.cancel();
  }
}
