/** Creates the processes of a simulation's nodes, and connects them to the engine. */
import { Node } from "../../../core/node/node.ts";
import { isSetUpClient } from "../../maelstrom/clients.ts";
import type { Fault } from "../../trace/fault.ts";
import { SetUpProcess } from "../../unit/simulated_process.ts";
import { Random } from "../../../util/random.ts";
import { isThenable } from "../../../util/guard.ts";
import { warnOfPromise } from "../../../util/warn_if_async.ts";
import { NodeProcess, type ProcessWorld } from "../cluster/node_process.ts";
import { createObservedClass } from "../cluster/observed_node.ts";
import type { SetUp } from "../cluster/set_up.ts";
import type { Clients } from "./clients.ts";
import type { Delivery } from "./delivery.ts";
import type { EventLoop } from "./event_loop.ts";
import type { SharedParts } from "./parts.ts";

/** The parts of a simulation that processes need. */
export interface ProcessParts extends SharedParts {
  readonly loop: EventLoop;
  readonly delivery: Delivery;
  readonly clients: Clients;
  readonly setUp: SetUp;
  readonly plannedFaults: readonly Fault[];
}

/** Adds a process for each node to `parts.processes`, without starting it. */
export function addProcesses(parts: ProcessParts): void {
  const world = createWorld(parts);
  for (const id of parts.nodeIds) {
    parts.processes.set(id, createProcess(id, parts, world));
  }
}

function createProcess(
  id: string,
  { options, plannedFaults, replicas }: ProcessParts,
  world: ProcessWorld,
): NodeProcess {
  const { seed, nodeOptions = {}, nodeClass = Node, bytes } = options;
  const setUpNode = options.setUp;
  const ObservedNode = createObservedClass(nodeClass);
  const hasPlannedCrash = plannedFaults.some(({ kind }) => kind === "crash");
  const msgIdRandom = new Random(seed, `ids ${id}`);
  const process: NodeProcess = new NodeProcess(world, {
    id,
    nodeOptions,
    bytes,
    stallsUntilUs: options.durationMs * 1000,
    firstMsgId() {
      if (nodeOptions.firstMsgId !== undefined) return nodeOptions.firstMsgId;
      // If ids began at 0 after every restart, a late reply could match a new
      // RPC. An intervention can restart a node even if no crash is planned.
      const needsRandomIds = hasPlannedCrash || process.incarnation > 1;
      return needsRandomIds ? draw52Bits(msgIdRandom) : 0;
    },
    random: new Random(seed, `host ${id}`),
    create(givenOptions, observer) {
      const { incarnation, journal } = process;
      const nodeRandom = new Random(seed, `numbers ${id} ${incarnation}`);
      const { random = () => nodeRandom.fraction() } = givenOptions;
      const node = new ObservedNode({ ...givenOptions, random }, observer);
      const environment = new SetUpProcess({
        random: new Random(seed, `node ${id} ${incarnation}`),
        wallNow: () => process.wallNow(),
        journal,
        show: (fn) => process.show(fn),
      });
      replicas.add(node);
      // If the promise rejects, the simulation reports it like any other of a node.
      if (isThenable(setUpNode(node, environment))) {
        warnOfPromise("setUp", node);
      }
      return node;
    },
  });
  return process;
}

/** Returns a random 52-bit integer. A single draw yields at most 32 bits. */
function draw52Bits(random: Random): number {
  const highBits = random.int(2 ** 20);
  const lowBits = random.int(2 ** 32);
  return highBits * 2 ** 32 + lowBits;
}

function createWorld(parts: ProcessParts): ProcessWorld {
  const { scheduler, recorder, network, counts, sometimes } = parts;
  const { loop, delivery, clients, setUp } = parts;
  return {
    nowUs: () => scheduler.nowUs,
    schedule: (atUs, fn) => scheduler.schedule(atUs, fn),
    startTurn: (process) => loop.startTurn(process),
    continueTurn: () => loop.continueTurn(),
    sentMessageCount: () => counts.messages,
    shouldRefuseRequest: () => network.shouldInject("refusal"),
    send: (envelope) => {
      // If a microtask sent this message, more microtasks may follow, so the
      // turn must wait for the queue to drain.
      if (!loop.isInSyncTurn) loop.continueTurn();
      delivery.send(envelope);
    },
    trace: (name, fields) => recorder.recordRawEvent(name, fields),
    onRpcSent: () => counts.rpcs++,
    onRpcEnded: (outcome) => counts[outcome]++,
    isInspected: () => delivery.inFlight !== undefined,
    countRareEvent: (event) => sometimes[event]++,
    onRequestHandled: (node, request, handling) => {
      clients.get(request.src)?.onRequestHandled(request, handling);
      if (isSetUpClient(request.src)) {
        setUp.onRequestHandled(node, request, handling);
      }
    },
    onLog: createLogListener(parts),
    reportViolation: (invariant, text, node) =>
      recorder.recordGyreBug(invariant, text, node),
    reportMistake: (check, text, node) =>
      recorder.recordViolation(check, text, node),
  };
}

function createLogListener(
  { options: { onLog }, scheduler }: SharedParts,
): ProcessWorld["onLog"] {
  if (onLog === undefined) return undefined;
  return (node, level, text, facts) =>
    onLog({ atMs: scheduler.nowMs, node, level, text, ...facts });
}
