/**
 * `lin-kv` nodes in virtual time, on a network other than Maelstrom's: messages
 * have no numbers, and those to a node that doesn't run are lost.
 */
import {
  type Body,
  linKv,
  Node,
  type ReplicaOptions,
  type SendBody,
} from "../../../lib/mod.ts";
import { MemoryJournal } from "../../../lib/protocols/raft/journal.ts";
import { openJournalCopy } from "../../../lib/protocols/raft/journal_contents.ts";
import type { Raft } from "../../../lib/protocols/raft/raft.ts";
import { raftOf } from "../../../lib/protocols/raft/inspection.ts";
import {
  type Launch as Settings,
  LAUNCHER,
} from "../../../lib/protocols/raft/status.ts";
import { buildSuccessorJournal } from "../../../lib/protocols/raft/successor.ts";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import { nextMacrotask } from "../../../lib/testing/unit/macrotask.ts";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";
import { stringifyJson } from "../../../lib/util/json.ts";
import { Random } from "../../../lib/util/random.ts";

const CLIENT = "c1";
/** The longest latency of a message, in ms. */
const MAX_LATENCY_MS = 10;

/** Fields of `init` that depend on the launcher. */
export interface Launch {
  /** Whether the message has an `id`, as at the start of a run of Maelstrom. */
  isNumbered?: boolean;
  restarted?: boolean;
  max_message_bytes?: number;
  journal_outdated?: boolean;
  node_ids?: string[];
}

/** Options of a {@linkcode Cluster}. */
export interface ClusterOptions {
  /** Determines latencies and timeouts. */
  seed: number;
  /** Whether nodes keep a journal. */
  hasDisks?: boolean;
  /** The size of the largest message that the network delivers. */
  maxBytes?: number;
  /** The options of the nodes' replicas. */
  replica?: ReplicaOptions;
}

export const NODE_IDS = ["n1", "n2", "n3"];
const encoder = new TextEncoder();

/** A node's process. Its timers and input wait while it is paused. */
class Process {
  readonly node: Node;
  isRunning = true;
  #waiting: (() => void)[] = [];

  constructor(clock: VirtualClock, random: Random) {
    this.node = new Node({
      clock: {
        now: () => clock.now(),
        setTimer: (fn, ms) => clock.setTimer(() => this.run(fn), ms),
      },
      random: () => random.fraction(),
      firstMsgId: random.int(2 ** 32),
    });
  }

  run(fn: () => void): void {
    if (this.isRunning) fn();
    else this.#waiting.push(fn);
  }

  resume(): void {
    this.isRunning = true;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const fn of waiting) fn();
  }
}

/** A cluster with a client. */
export class Cluster {
  /** All replies to the client, in the order of their arrival. */
  readonly replies: { from: string; body: Body; line: string }[] = [];
  /** All requests of the client. Their `msg_id` is the index. */
  readonly history: HistoryEntry[] = [];
  /** Decides which messages the network loses. */
  loses: (body: Body, dest: string) => boolean = () => false;
  readonly #options: ClusterOptions;
  readonly #journals: Map<string, MemoryJournal> | undefined;
  readonly #random: Random;
  readonly #clock = new VirtualClock();
  readonly #processes = new Map<string, Process>();

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.#random = new Random(options.seed, "network");
    this.#journals = options.hasDisks ? new Map() : undefined;
  }

  /** Starts the process of a node, with its journal if it has one, and with the settings of `gyre up`. */
  start(
    id: string,
    { isNumbered, ...launch }: Launch = {},
    settings?: Settings,
    usesJournal = true,
  ): void {
    const random = new Random(this.#random.int(2 ** 32), id);
    const process = new Process(this.#clock, random);
    this.#processes.set(id, process);
    const { node } = process;
    if (this.#journals?.has(id) === false) {
      this.#journals.set(id, new MemoryJournal());
    }
    const { replica, maxBytes } = this.#options;
    const journal = usesJournal ? this.#journals?.get(id) : undefined;
    linKv(node, { ...replica, journal });
    node.connect({
      send: (line) => {
        if (this.#processes.get(id) === process) this.#deliver(line);
      },
    });
    const number = isNumbered ? 0 : undefined;
    const names = { node_id: id, node_ids: NODE_IDS };
    const limit = { max_message_bytes: maxBytes };
    const body = { type: "init", msg_id: 0, ...names, ...limit, ...launch };
    node.receive(
      JSON.stringify({ id: number, src: "launcher", dest: id, body }),
    );
    if (settings === undefined) return;
    const answer = { type: "raft_launch", ...settings };
    node.receive(JSON.stringify({ src: LAUNCHER, dest: id, body: answer }));
  }

  /** The journal of a node that has been started. */
  journal(id: string): MemoryJournal {
    return this.#journals!.get(id)!;
  }

  /** Replaces the journal of a stopped node with that of a successor, as `gyre up --recover` does. */
  recover(id: string, nodeIds: readonly string[]): void {
    const journal = this.journal(id);
    const old = openJournalCopy(journal.read(), id, nodeIds);
    journal.replace(buildSuccessorJournal(old, id, nodeIds));
  }

  /** Ends the process of a node. */
  async kill(id: string): Promise<void> {
    const { node } = this.#processes.get(id)!;
    this.#processes.delete(id);
    await node.close(0);
  }

  /** Stops the process of a node for a while. */
  pause(id: string): void {
    this.#processes.get(id)!.isRunning = false;
  }

  /** Continues a paused process. */
  resume(id: string): void {
    this.#processes.get(id)!.resume();
  }

  /** The Raft of a node that runs. */
  raft(id: string): Raft {
    return raftOf(this.#processes.get(id)!.node)!;
  }

  /** The leaders of the latest term among the running nodes. */
  get leader(): string | undefined {
    const ids = [...this.#processes.keys()].filter((id) =>
      this.#processes.get(id)!.isRunning
    );
    const leaders = ids.filter((id) => this.raft(id)?.role === "leader");
    return leaders.sort((a, b) =>
      this.raft(b).currentTerm - this.raft(a).currentTerm
    )[0];
  }

  /** Lets time pass. */
  async advance(ms: number): Promise<void> {
    await this.#clock.advanceSettled(ms, nextMacrotask);
  }

  /** Sends a request, and returns its `msg_id`. */
  send(to: string, body: SendBody): number {
    const msg_id = this.history.length;
    this.history.push({
      index: msg_id,
      process: `${msg_id}`, // requests don't wait for each other
      node: to,
      f: body.type,
      value: body["value"],
      invokedAt: this.#clock.now(),
      completedAt: Infinity,
      status: "info",
      final: false,
    });
    this.#deliver(
      stringifyJson({ src: CLIENT, dest: to, body: { ...body, msg_id } }),
    );
    return msg_id;
  }

  /** Sends a request, and waits for the reply. */
  async ask(to: string, body: SendBody): Promise<Body> {
    const msgId = this.send(to, body);
    for (;;) {
      await this.advance(1);
      const reply = this.replies.find(({ body }) => body.in_reply_to === msgId);
      if (reply !== undefined) return reply.body;
    }
  }

  #complete(from: string, body: Body, line: string): void {
    this.replies.push({ from, body, line });
    const entry = this.history[body.in_reply_to!]!;
    const { code } = body;
    if (code === 0 || code === 13) return; // it may have been applied
    entry.completedAt = this.#clock.now();
    if (code === undefined) {
      Object.assign(entry, { status: "ok", result: body["value"] });
    } else Object.assign(entry, { status: "fail", code });
  }

  #deliver(line: string): void {
    const { maxBytes = Infinity } = this.#options;
    if (encoder.encode(line).length > maxBytes) return;
    const { src, dest, body } = JSON.parse(line);
    if (this.loses(body, dest)) return;
    const receive = () => {
      if (dest === CLIENT) return this.#complete(src, body, line);
      const process = this.#processes.get(dest);
      process?.run(() => process.node.receive(line));
    };
    this.#clock.setTimer(receive, 1 + this.#random.int(MAX_LATENCY_MS));
  }
}
