/** Notices a message that nodes pass on to each other without end. */
import { canonical } from "../../lib/util/canonical.ts";
import type { Failure } from "../failure.ts";
import type { TraceEvent } from "./trace_event.ts";

/** The number of times that a node passes on the same message, from which it will hardly stop. */
const ROUNDS = 4;

/** A message, and the nodes that have passed it on, each as soon as it got it. */
interface Chain {
  /** Its body, without the id. */
  content: string;
  senders: readonly string[];
}

/** Follows the messages that a client's request has caused. */
export class Circles {
  readonly #trace: readonly string[];
  #read = 0;
  /** The receivers of messages that are on their way. The chain of a client's request is empty. */
  readonly #flying = new Map<number, { dest: string; chain: Chain }>();
  /** The latest of those messages that each node has got. */
  readonly #got = new Map<string, { atMs: number; chain: Chain }>();
  #found: { line: number; failure: Failure } | undefined;

  /** @param trace The lines of the trace. More may be added. */
  constructor(trace: readonly string[]) {
    this.#trace = trace;
  }

  /** Returns the first circle in the first lines of the trace, as an error. */
  within(lines: number): Failure | undefined {
    for (; !this.#found && this.#read < lines; this.#read++) {
      const line = this.#trace[this.#read]!;
      if (/"e":"(?:send|recv)"/.test(line)) this.#take(JSON.parse(line));
    }
    const found = this.#found;
    return found && found.line < lines ? found.failure : undefined;
  }

  #take({ t: atMs, e, m, src, dest, body }: TraceEvent): void {
    if (e === "recv") {
      const { dest, chain } = this.#flying.get(m!) ?? {};
      this.#flying.delete(m!);
      if (chain !== undefined) this.#got.set(dest!, { atMs, chain });
      return;
    }
    const { msg_id: _, in_reply_to, ...fields } = body!;
    if (in_reply_to !== undefined || !/^n\d/.test(dest!)) return;
    if (/^c\d/.test(src!)) {
      const chain = { content: "", senders: [] };
      return void this.#flying.set(m!, { dest: dest!, chain });
    }
    const got = this.#got.get(src!);
    if (got?.atMs !== atMs) return;
    const content = canonical(fields);
    const { senders: before, content: received } = got.chain;
    if (before.length > 0 && content !== received) return;
    const senders = [...before, src!];
    this.#flying.set(m!, { dest: dest!, chain: { content, senders } });
    if (senders.filter((one) => one === src).length < ROUNDS) return;
    const round = senders.slice(before.lastIndexOf(src!)).join(" → ");
    const message =
      `The same "${fields.type}" goes round and round: ${round}. Pass it on only the first time, and remember it before you do`;
    this.#found = { line: this.#read, failure: { message, atMs } };
  }
}
