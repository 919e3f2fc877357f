/** Runs one simulated process without an engine. */
import { type AnyNode, Node } from "../../../../lib/core/node/node.ts";
import type { Body } from "../../../../lib/core/rpc/message.ts";
import {
  messageOf,
  toEnvelope,
} from "../../../../lib/testing/sim/cluster/envelope.ts";
import type { NodeObserver } from "../../../../lib/testing/sim/cluster/node_observer.ts";
import {
  NodeProcess,
  type ProcessOptions,
} from "../../../../lib/testing/sim/cluster/node_process.ts";
import { createObservedClass } from "../../../../lib/testing/sim/cluster/observed_node.ts";
import { nextMacrotask } from "../../../../lib/testing/unit/macrotask.ts";
import { Random } from "../../../../lib/util/random.ts";
import { FakeTime } from "./fakes.ts";

const ObservedNode = createObservedClass(Node);

/** The process of n0, with a record of all that it reports. */
export class TestProcess {
  readonly time = new FakeTime();
  readonly process: NodeProcess;
  readonly sent: Body[] = [];
  readonly violations: string[] = [];
  readonly rareEvents: string[] = [];
  readonly handlings: string[] = [];
  readonly logKinds: (string | undefined)[] = [];
  /** The number of times that the process has asked to wait for all microtasks. */
  continuations = 0;
  refuses = false;
  node!: AnyNode;
  observer!: NodeObserver;
  nodeOptions!: ProcessOptions["nodeOptions"];
  #isInTurn = false;

  constructor(options: Partial<ProcessOptions> = {}) {
    this.process = new NodeProcess({
      ...this.time,
      startTurn: () => this.#isInTurn = true,
      continueTurn: () => this.continuations++,
      send: (envelope) => this.sent.push(messageOf(envelope).body),
      onLog: (_node, _level, _text, facts) => this.logKinds.push(facts?.kind),
      sentMessageCount: () => 0,
      shouldRefuseRequest: () => this.refuses,
      trace: () => {},
      onRpcSent: () => {},
      onRpcEnded: () => {},
      isInspected: () => true,
      countRareEvent: (event) => this.rareEvents.push(event),
      onRequestHandled: (_node, { type }, handling) =>
        this.handlings.push(`${type} ${handling}`),
      reportViolation: (invariant, text) =>
        this.violations.push(`${invariant}: ${text}`),
      reportMistake: (check, text) =>
        this.violations.push(`mistake ${check}: ${text}`),
    }, {
      id: "n0",
      nodeOptions: {},
      bytes: undefined,
      random: new Random(1, "process"),
      stallsUntilUs: 0,
      firstMsgId: () => 0,
      create: (nodeOptions, observer) => {
        this.nodeOptions = nodeOptions;
        this.observer = observer;
        this.node = new ObservedNode(nodeOptions, observer);
        return this.node;
      },
      ...options,
    });
    this.process.start();
  }

  /** Returns a process whose node has answered `init`, with the `msg_id` 0. */
  static async start(options?: Partial<ProcessOptions>): Promise<TestProcess> {
    const test = new TestProcess(options);
    await test.deliver({
      type: "init",
      msg_id: 1,
      node_id: "n0",
      node_ids: ["n0", "n1"],
    });
    test.sent.length = 0;
    test.logKinds.length = 0;
    test.continuations = 0;
    return test;
  }

  /** Delivers a message from n1. */
  deliver(body: Body): Promise<void> {
    this.process.arrive({
      ...toEnvelope({ src: "n1", dest: "n0", body }),
      number: 0,
    });
    return this.advance(0);
  }

  /** Runs all turns within some time. */
  async advance(ms: number): Promise<void> {
    const { time } = this;
    const endUs = time.us + ms * 1000;
    await this.#endTurns();
    while (time.queue.nextTime <= endUs) {
      time.us = time.queue.nextTime;
      time.queue.take()();
      await this.#endTurns();
    }
    time.us = endUs;
  }

  /** Sends an RPC to n1 whose callback does nothing, and returns its id. */
  rpc(timeoutMs = 10): number {
    return this.node.rpc("n1", { type: "ask" }, () => {}, { timeoutMs });
  }

  async #endTurns(): Promise<void> {
    while (this.#isInTurn) {
      this.#isInTurn = false;
      await nextMacrotask();
      this.process.endTurn();
    }
  }
}
