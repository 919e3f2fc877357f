/** Three replicas of any state machine in virtual time, whose methods a test calls directly. */
import {
  Node,
  Replica,
  type ReplicaOptions,
  type StateMachine,
} from "../../../lib/mod.ts";
import { MemoryJournal } from "../../../lib/protocols/raft/journal.ts";
import { nextMacrotask } from "../../../lib/testing/unit/macrotask.ts";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";
import { Random } from "../../../lib/util/random.ts";

const IDS = ["n1", "n2", "n3"] as const;
const LATENCY_MS = 5;

export type Id = typeof IDS[number];
type Machine = StateMachine<unknown, unknown>;

/** The end of a call: its value or error, and its duration. */
export interface Outcome {
  value?: unknown;
  error?: unknown;
  tookMs: number;
}

/** A cluster that n1 leads, until a test cuts it off. */
export class Replicas {
  /** All messages that the nodes have sent. */
  readonly lines: string[] = [];
  readonly logs: string[] = [];
  readonly nodes = {} as Record<Id, Node>;
  readonly replicas = {} as Record<Id, Replica<unknown, unknown>>;
  readonly journals = {} as Record<Id, MemoryJournal>;
  /** The nodes whose messages are lost, in both directions. */
  cutOff: Id[] = [];
  /** Changes each message on its way. */
  rewrite = (line: string) => line;
  readonly #clock = new VirtualClock();

  static async start(
    createMachine: (id: Id) => Machine,
    options: ReplicaOptions = {},
  ): Promise<Replicas> {
    const cluster = new Replicas();
    for (const id of IDS) cluster.#add(id, createMachine(id), options);
    await cluster.advance(2 * (options.heartbeatMs ?? 50) + 10 * LATENCY_MS);
    return cluster;
  }

  async advance(ms: number): Promise<void> {
    await this.#clock.advanceSettled(ms, nextMacrotask);
  }

  /** Lets time pass until a call has ended. */
  async outcomeOf(call: Promise<unknown>): Promise<Outcome> {
    const startMs = this.#clock.now();
    let outcome: Outcome | undefined;
    const end = (fields: object) =>
      outcome = { ...fields, tookMs: this.#clock.now() - startMs };
    call.then((value) => end({ value }), (error) => end({ error }));
    for (let waitedMs = 0; waitedMs < 20_000; waitedMs += 50) {
      await this.advance(50);
      if (outcome) return outcome;
    }
    throw new Error("the call has not ended");
  }

  #add(id: Id, machine: Machine, options: ReplicaOptions): void {
    const random = new Random(1, id);
    const node = new Node({
      clock: this.#clock,
      random: () => random.fraction(),
      log: (_, text) => this.logs.push(text),
    });
    const journal = new MemoryJournal();
    this.nodes[id] = node;
    this.journals[id] = journal;
    this.replicas[id] = new Replica(node, machine, { journal, ...options });
    node.connect({ send: (line) => this.#deliver(line) });
    const body = { type: "init", msg_id: 0, node_id: id, node_ids: IDS };
    node.receive(JSON.stringify({ id: 0, src: "c0", dest: id, body }));
  }

  #deliver(line: string): void {
    this.lines.push(line);
    const { src, dest } = JSON.parse(line);
    if (this.cutOff.includes(src) || this.cutOff.includes(dest)) return;
    const receive = () => this.nodes[dest as Id]?.receive(this.rewrite(line));
    this.#clock.setTimer(receive, LATENCY_MS);
  }
}

/** A machine that remembers its commands, and returns each command or query. */
export function recordingMachine(): Machine & { commands: unknown[] } {
  return {
    commands: [],
    apply(command) {
      this.commands.push(command);
      return command;
    },
    read: (query) => query,
    save() {
      return this.commands;
    },
    restore(state) {
      this.commands = state as unknown[];
    },
  };
}
