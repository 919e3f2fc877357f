/** RPCs of a few real nodes, for exploring every order of events. */
import { Node, type NodeOptions, type SendBody } from "../../../../lib/mod.ts";
import { ErrorCode, RpcError } from "../../../../lib/util/errors.ts";
import type { Clock } from "../../../../lib/util/clock.ts";
import type { Explorable, Message } from "../../../../lib/testing/sim/mod.ts";
import { RpcOracle } from "../../../../lib/testing/checkers/rpc_oracle.ts";
import type { ObservedRpc } from "../../../../lib/testing/checkers/observed_rpc.ts";
import { VirtualClock } from "../../../../lib/testing/unit/virtual_clock.ts";

/** A class of nodes. */
export type NodeClass = new (options: NodeOptions) => Node;

/** Options of {@linkcode Rpcs}. */
export interface RpcsOptions {
  /**
   * Number of nodes.
   *
   * @default {3}
   */
  nodes?: 2 | 3;
  /**
   * The class of the nodes.
   *
   * @default {Node}
   */
  Class?: NodeClass;
  /** Prints a line of the transcript. */
  print?: ((line: string) => void) | undefined;
}

/** An RPC that n0 will send. */
interface Plan {
  dest: string;
  type: string;
  timeoutMs: number;
  /** Whether the action `abort` aborts it. */
  abortable: boolean;
}

/** The RPCs by number of nodes: one of each kind. Some have an earlier deadline than the one before. */
const PLANS: Record<2 | 3, Plan[]> = {
  2: [
    { dest: "n1", type: "ask", timeoutMs: 100, abortable: false },
    { dest: "n1", type: "refuse", timeoutMs: 50, abortable: true },
    { dest: "n1", type: "ask", timeoutMs: 100, abortable: true },
  ],
  3: [
    { dest: "n1", type: "relay", timeoutMs: 100, abortable: true },
    { dest: "n2", type: "refuse", timeoutMs: 50, abortable: false },
    { dest: "n1", type: "ask", timeoutMs: 100, abortable: true },
  ],
};
/** Timeout of the RPC that n1 forwards to n2, in ms. */
const RELAY_MS = 50;
/** Length of the nodes' pause beyond the next deadline, in ms. */
const HOLD_MS = 10;
/** Maximum number of each of these actions. */
const BOUNDS = { double: 1, forge: 1, hold: 1 };

/** A message in flight. */
interface InFlightMessage {
  number: number;
  message: Message;
  /** The same text for messages with the same effect. */
  text: string;
}

/**
 * RPCs of a few nodes: n0 sends three, and n1 forwards one of them to n2. The
 * actions are:
 * - `send`: n0 sends the next RPC.
 * - `deliver-N`: message N arrives. A message that never arrives is lost.
 * - `double-N`: message N arrives, and a copy stays in flight.
 * - `forge-N`: a copy of reply N arrives from another node than the one asked.
 * - `time`: the next timer fires.
 * - `hold`: all nodes pause until after the next deadline.
 * - `abort`: n0 aborts some of its RPCs.
 *
 * The invariants are those of the simulator.
 */
export class Rpcs implements Explorable {
  readonly #plans: readonly Plan[];
  readonly #clock = new VirtualClock();
  readonly #hosts: Map<string, Host> = new Map();
  readonly #print: (line: string) => void;
  readonly #left = { ...BOUNDS };
  readonly #abort = new AbortController();
  #inFlight: InFlightMessage[] = [];
  #messages = 0;
  #sent = 0;
  #heldUntil = -Infinity;
  #problem: string | undefined;

  /** @param options The number of nodes, and their class. */
  constructor({ nodes = 3, Class = Node, print = () => {} }: RpcsOptions = {}) {
    this.#plans = PLANS[nodes];
    this.#print = print;
    const ids = ["n0", "n1", "n2"].slice(0, nodes);
    for (const id of ids) {
      const host = new Host(id, Class, this.#clock, {
        messages: () => this.#messages,
        heldUntil: () => this.#heldUntil,
        send: (message) => this.#send(message),
        print,
        violated: (text) => this.#problem ??= `${id}: ${text}`,
      });
      host.start(ids);
      this.#hosts.set(id, host);
    }
    this.#inFlight = []; // no one waits for `init_ok`
  }

  actions(): string[] {
    const timers = this.#clock.timers > 0;
    const inFlight = this.#inFlight.filter(({ text }, i) =>
      this.#inFlight.findIndex((one) => one.text === text) === i
    );
    const numbers = inFlight.map(({ number }) => number);
    const replies = inFlight
      .filter(({ message: { body } }) => body.in_reply_to !== undefined)
      .map(({ number }) => number);
    return [
      ...this.#sent < this.#plans.length ? ["send"] : [],
      ...numbers.map((number) => `deliver-${number}`),
      ...this.#left.double > 0
        ? numbers.map((number) => `double-${number}`)
        : [],
      ...this.#left.forge > 0 ? replies.map((number) => `forge-${number}`) : [],
      ...timers ? ["time"] : [],
      ...timers && this.#left.hold > 0 ? ["hold"] : [],
      ...this.#sent > 0 && !this.#abort.signal.aborted ? ["abort"] : [],
    ];
  }

  act(action: string): void {
    const [what, number] = action.split("-") as [string, string | undefined];
    const fired = this.#happen(what, Number(number));
    for (const host of this.#hosts.values()) host.turnEnded(fired.has(host));
  }

  state(): string {
    const now = this.#clock.now();
    return JSON.stringify([
      this.#sent,
      this.#abort.signal.aborted,
      this.#left,
      this.#heldUntil >= now,
      [...this.#hosts.values()].map((host) => host.state()),
      this.#inFlight.map(({ text }) => text).sort(),
    ]);
  }

  problem(): string | undefined {
    return this.#problem;
  }

  /** Performs an action. Returns the nodes whose timers have fired. */
  #happen(what: string, number: number): Set<Host> {
    const [from, clock] = [this.#hosts.get("n0")!, this.#clock];
    switch (what) {
      case "send": {
        const { dest, type, timeoutMs, abortable } = this.#plans[this.#sent]!;
        const body = { type, number: this.#sent++ };
        const { signal } = this.#abort; // an RPC with an aborted signal sends nothing
        from.rpc(
          dest,
          body,
          timeoutMs,
          abortable && !signal.aborted ? signal : undefined,
        );
        break;
      }
      case "time":
        this.#print(`it is ${Math.max(clock.now(), clock.nextTime)} ms`);
        clock.fireNext(Infinity);
        return new Set(
          [...this.#hosts.values()].filter((host) => host.hasFired()),
        );
      case "hold":
        this.#left.hold--;
        clock.busy(Math.max(0, clock.nextTime - clock.now()) + HOLD_MS);
        this.#heldUntil = clock.now();
        this.#print(`all stood still; it is ${clock.now()} ms`);
        break;
      case "abort":
        this.#abort.abort();
        break;
      default:
        this.#arrive(what as "deliver" | "double" | "forge", number);
    }
    return new Set();
  }

  #arrive(how: "deliver" | "double" | "forge", number: number): void {
    const one = this.#inFlight.find((one) => one.number === number)!;
    if (how === "deliver") {
      this.#inFlight = this.#inFlight.filter((other) => other !== one);
    } else this.#left[how]--;
    let { message } = one;
    const { src, dest } = message;
    if (how === "forge") {
      message = { ...message, src: this.#anotherThan(src, dest) };
      this.#print(`it seems to come from ${message.src}`);
    }
    this.#hosts.get(dest)!.receive(message, number);
  }

  /** Returns a node that is not one of these, or a client if there is none. */
  #anotherThan(...ids: string[]): string {
    return [...this.#hosts.keys()].find((id) => !ids.includes(id)) ?? "c1";
  }

  #send(message: Message): void {
    const number = this.#messages++;
    const { src, dest, body } = message;
    const { msg_id, in_reply_to, ...rest } = body;
    // The effect depends on the RPC, not on the value of its id.
    const [asker, id] = in_reply_to === undefined
      ? [src, msg_id]
      : [dest, in_reply_to];
    const rpc = this.#hosts.get(asker)!.ordinalOf(id!);
    const text = JSON.stringify([src, dest, rpc, rest]);
    this.#inFlight.push({ number, message, text });
    this.#print(
      `message ${number}, ${src} to ${dest}: ${JSON.stringify(body)}`,
    );
  }
}

/** A host's access to the explored system. */
interface HostWorld {
  messages(): number;
  heldUntil(): number;
  send(message: Message): void;
  print(line: string): void;
  violated(text: string): void;
}

/** An RPC and its outcome. */
interface Seen extends ObservedRpc {
  how?: string;
}

/** A node, and the oracle that checks its RPCs. */
class Host {
  readonly #id: string;
  readonly #world: HostWorld;
  readonly #clock: HostClock;
  readonly #node: Node;
  readonly #account: RpcOracle;
  readonly #rpcs: Seen[] = [];
  /** The ids of its RPCs, in the order of sending. */
  readonly #ids: number[] = [];

  constructor(id: string, Class: NodeClass, clock: Clock, world: HostWorld) {
    this.#id = id;
    this.#world = world;
    this.#clock = new HostClock(clock);
    this.#node = new Class({
      clock: this.#clock,
      firstMsgId: 0,
      onReap: (report) => this.#account.onReapReport(report),
    });
    this.#account = new RpcOracle({
      now: () => clock.now(),
      sentMessageCount: () => world.messages(),
      timerCount: () => this.#clock.timers,
      immediateTimerCount: () => 0,
      userTimerCount: () => 0,
      hasUnreadReply: () => false,
      isCatchingUp: () => false,
      heldUpUntilMs: () => world.heldUntil(),
      countRareEvent: () => {},
      reportViolation: (invariant, text) =>
        world.violated(`${invariant}: ${text}`),
      reportMistake: (check, text) => world.violated(`${check}: ${text}`),
    }, {
      reportsReaps: true,
      maxPending: Infinity,
      reapIntervalMs: 0,
      inputGraceMs: 0,
      firstMsgId: 0,
      inputCheckMs: 0,
    });
    const node = this.#node;
    node.on("ask", ({ body }) => ({ answer: body["number"] }));
    node.on("refuse", () => {
      throw new RpcError(ErrorCode.preconditionFailed, "no");
    });
    node.on("relay", (request) => {
      const passed = { type: "ask", number: request.body["number"] };
      this.rpc("n2", passed, RELAY_MS, undefined, (error, reply) => {
        const answer = reply?.["answer"] ?? error!.code;
        node.reply(request, { relayed: answer });
      });
    });
  }

  /** Initializes the node. */
  start(ids: string[]): void {
    this.#node.connect({
      send: (line) => this.#sent(JSON.parse(line)),
    });
    const body = { type: "init", msg_id: 1, node_id: this.#id, node_ids: ids };
    const init = { src: "c0", dest: this.#id, body };
    this.#node.receive(JSON.stringify(init));
  }

  /** Sends an RPC, and registers it with the oracle. */
  rpc(
    dest: string,
    body: SendBody,
    timeoutMs: number,
    signal: AbortSignal | undefined,
    then: (error?: RpcError, reply?: Message["body"]) => void = () => {},
  ): void {
    const id = this.#node.rpc(dest, body, (error, reply) => {
      const how = this.#account.onRpcSettled(rpc, error, reply, 0);
      rpc.how = `${rpc.how ? `${rpc.how}, ` : ""}${how}`;
      this.#world.print(`${this.#id}'s RPC ${id} to ${dest} is ${how}`);
      then(error, reply);
    }, { timeoutMs, signal });
    const rpc: Seen = this.#account.onRpcSent(
      id,
      dest,
      timeoutMs,
      signal,
      false,
    );
    this.#rpcs.push(rpc);
  }

  /** Delivers a message to the node. */
  receive(message: Message, number: number): void {
    if (message.body.in_reply_to !== undefined) {
      this.#account.onReply(message, number);
    }
    this.#node.receive(JSON.stringify(message));
  }

  /** Checks the invariants after each action. */
  turnEnded(byTimer: boolean): void {
    const left = this.#rpcs.find(({ signal, isSettled }) =>
      signal?.aborted && !isSettled
    );
    if (left !== undefined) {
      this.#world.violated(
        `exactly-once: RPC ${left.id} was aborted but is still pending`,
      );
    }
    this.#account.onTurnEnd(this.#node, byTimer);
    if (this.#account.pendingCount === 0) this.#account.checkAtEnd(this.#node);
  }

  /** Whether one of the node's timers has fired since the last call. */
  hasFired(): boolean {
    return this.#clock.hasFired();
  }

  /** The position of an RPC among all that the node has sent, from 0. */
  ordinalOf(id: number): number {
    return this.#ids.indexOf(id);
  }

  /** The part of the node's state that affects its further behaviour. */
  state(): unknown {
    const { late, duplicate, stray, unknown } = this.#node.stats();
    const now = this.#clock.now();
    const rpcs = this.#rpcs.map(({ dest, deadline, how }) => [
      dest,
      how ?? deadline - now,
    ]);
    return [rpcs, late, duplicate, stray, unknown];
  }

  #sent(message: Message): void {
    const { in_reply_to, msg_id } = message.body;
    if (in_reply_to === undefined) this.#ids.push(msg_id!);
    if (message.dest !== "c0") this.#world.send(message);
  }
}

/** A shared clock, which counts the timers of one node. */
class HostClock implements Clock {
  readonly #clock: Clock;
  /** Number of armed timers. */
  timers = 0;
  #fired = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  now(): number {
    return this.#clock.now();
  }

  setTimer(fn: () => void, delayMs: number): () => void {
    let armed = true;
    const end = () => {
      if (armed) this.timers--;
      armed = false;
    };
    this.timers++;
    const cancel = this.#clock.setTimer(() => {
      end();
      this.#fired = true;
      fn();
    }, delayMs);
    return () => {
      end();
      cancel();
    };
  }

  hasFired(): boolean {
    const fired = this.#fired;
    this.#fired = false;
    return fired;
  }
}
