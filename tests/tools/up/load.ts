/** Clients that read and write registers, and a check of their results. */
import { assertEquals } from "@std/assert";
import { ErrorCode, isDefinite, type RpcError } from "../../../lib/mod.ts";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import { checkRegisters } from "../../../lib/testing/checkers/linearizability.ts";
import { Random } from "../../../lib/util/random.ts";
import { client } from "./support.ts";

const CLIENTS = 6;
const KEYS = 3;
/** Pause after an error, in ms. */
const PAUSE_MS = 20;

/** Clients that send random operations of `lin-kv` to random nodes. */
export class Load implements AsyncDisposable {
  readonly history: HistoryEntry[] = [];
  readonly #running: Promise<void>[];
  readonly #seed: number;
  #isOver = false;
  #value = 0;

  constructor(server: string, nodeIds: readonly string[], seed = 0) {
    this.#seed = seed;
    this.#running = Array.from(
      { length: CLIENTS },
      (_, i) => this.#run(`${i}`, server, nodeIds),
    );
  }

  async #run(name: string, server: string, nodeIds: readonly string[]) {
    const random = new Random(this.#seed, name);
    await using one = await client(server);
    while (!this.#isOver) {
      const f = random.pick(["read", "write", "cas"]);
      const key = random.int(KEYS);
      const from = random.int(this.#value + 1);
      const to = ++this.#value;
      const fields = f === "read"
        ? {}
        : f === "write"
        ? { value: to }
        : { from, to };
      const entry: HistoryEntry = {
        index: this.history.length,
        process: name,
        node: random.pick(nodeIds),
        f,
        key,
        value: f === "write" ? to : f === "cas" ? [from, to] : undefined,
        invokedAt: performance.now(),
        completedAt: Infinity,
        status: "info",
        final: false,
      };
      this.history.push(entry);
      try {
        const reply = await one.node.rpc(entry.node, {
          type: f,
          key,
          ...fields,
        });
        entry.status = "ok";
        entry.result = reply["value"];
      } catch (error) {
        const { code } = error as RpcError;
        entry.code = code;
        entry.error = `error ${code}: ${(error as RpcError).message}`;
        if (isDefinite(code)) entry.status = "fail";
        else name += "'"; // a new process, as this operation may still happen
        if (code < ErrorCode.keyDoesNotExist) {
          await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
        }
      }
      if (entry.status !== "info") entry.completedAt = performance.now();
    }
  }

  async [Symbol.asyncDispose]() {
    this.#isOver = true;
    await Promise.all(this.#running);
  }

  /** Ends the clients. Checks that the operations were linearizable. */
  async check(): Promise<void> {
    await this[Symbol.asyncDispose]();
    const wrong = checkRegisters(this.history, undefined, {
      checkRefusals: true,
    }).filter(({ outcome }) => outcome !== "pass");
    assertEquals(wrong, []);
  }
}
