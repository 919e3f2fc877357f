/** Each option of a simulation has its effect. */
import { assertEquals } from "@std/assert";
import { Node, Replica } from "../../../lib/mod.ts";
import {
  type AnyNode,
  echoWorkload,
  forceElections,
  type SimulationOptions,
  type SimulationResult,
} from "../../../lib/testing/sim/mod.ts";
import { echoNode, smallRun } from "../../support/sim/small_run.ts";

type Options = Partial<SimulationOptions>;

/** A value of an option, and a fact about a run that depends on the option. */
interface Effect<Name extends keyof SimulationOptions> {
  value: NonNullable<SimulationOptions[Name]>;
  /** Other options, without which this one has no effect. */
  given?: Options;
  holds(result: SimulationResult, trace: string): boolean;
}

const probing = { ...echoWorkload, probe: () => [{ f: "echo", value: 1 }] };
const RECOVERING: Options = { nodes: 3, workload: probing, recoveryMs: 500 };

/** Sends a message to a service, with the node's fields that the options set. */
function reporting(node: AnyNode): void {
  echoNode(node);
  const fields = {
    timeoutMs: node.rpcTimeoutMs,
    isOwn: node instanceof OwnNode,
  };
  node.on("init", () => void node.send("lin-tso", { type: "hi", ...fields }));
}

/** Has a replica that gets no commands, which the check of snapshots remarks on. */
function replicating(node: AnyNode): void {
  echoNode(node);
  new Replica(node, { apply() {}, read() {}, save() {}, restore() {} });
}

class OwnNode extends Node {}

const countClients = ({ history }: SimulationResult) =>
  new Set(history.map(({ process }) => process)).size;

const inTrace = (text: string) => (_: unknown, trace: string) =>
  trace.includes(text);

const crashedNodes = ({ faults }: SimulationResult) =>
  new Set(faults.map((fault) => "node" in fault && fault.node));

const loggingNodes = new Set<string>();

const EFFECTS: { [Name in keyof Required<SimulationOptions>]: Effect<Name> } = {
  seed: { value: 2, holds: ({ seed }) => seed === 2 },
  nodes: { value: 3, holds: inTrace('"node":"n2"') },
  setUp: { value: reporting, holds: inTrace('"type":"hi"') },
  nodeOptions: {
    value: { rpcTimeoutMs: 77 },
    given: { setUp: reporting },
    holds: inTrace('"timeoutMs":77'),
  },
  nodeClass: {
    value: OwnNode,
    given: { setUp: reporting },
    holds: inTrace('"isOwn":true'),
  },
  services: {
    value: () => ({ "lin-tso": { handle: () => ({ type: "mine" }) } }),
    given: { setUp: reporting },
    holds: inTrace('"type":"mine"'),
  },
  network: {
    value: { clientLatency: { distribution: "constant", meanMs: 20 } },
    holds: ({ history: [first] }) => first!.completedAt - first!.invokedAt > 39,
  },
  bytes: {
    value: { maxLineBytes: 10 },
    holds: ({ counts }) => counts.ok === 0,
  },
  faults: { value: ["loss"], holds: ({ faults }) => faults.length > 0 },
  needs: {
    value: 3,
    given: { ...RECOVERING, faults: ["pause"] },
    holds: ({ faults }) => faults.every(({ at }) => at < 1000),
  },
  crashes: {
    value: "minority",
    given: { faults: ["crash"] }, // two nodes have no minority
    holds: (result) => crashedNodes(result).size === 0,
  },
  recoveryMs: {
    value: 500,
    given: { workload: probing },
    holds: ({ history }) => history.some(({ probe }) => probe),
  },
  workload: {
    value: { ...echoWorkload, request: () => ({ type: "mine" }) },
    holds: inTrace('"type":"mine"'),
  },
  elections: {
    value: forceElections({
      read: () => ({ f: "echo", value: 1 }),
      write: () => ({ f: "echo", value: 1 }),
    }),
    given: { nodes: 3 },
    holds: inTrace('"kind":"partition"'),
  },
  topology: {
    value: "total",
    given: {
      nodes: 4,
      workload: {
        ...echoWorkload,
        prepare: (topology) => ({ type: "echo", echo: topology["n0"] }),
      },
    },
    holds: inTrace('"echo":["n1","n2","n3"]'),
  },
  operations: { value: 7, holds: ({ history }) => history.length === 7 },
  burst: {
    value: 2,
    holds: ({ history: [a, b] }) => b!.invokedAt - a!.invokedAt <= 1,
  },
  clients: {
    value: 5,
    given: { operations: 40 },
    holds: (result) => countClients(result) === 5,
  },
  clientsPerNode: {
    value: 2,
    given: { operations: 40 },
    holds: (result) => countClients(result) === 4,
  },
  durationMs: {
    value: 8000,
    holds: ({ history }) => history.at(-1)!.invokedAt >= 4000,
  },
  clientTimeoutMs: {
    value: 5,
    given: {
      network: { clientLatency: { distribution: "constant", meanMs: 9 } },
    },
    holds: ({ counts }) => counts.unknown === 2,
  },
  quietMs: { value: 3000, holds: ({ simulatedMs }) => simulatedMs >= 4000 },
  checks: {
    value: [{ name: "mine", check: () => "fails" }],
    holds: ({ violations }) => violations[0]?.check === "mine",
  },
  onlyFaults: {
    value: [],
    given: { faults: [{ kind: "crash", node: "n0", at: 500, until: 600 }] },
    holds: (_, trace) => !trace.includes("crash"),
  },
  checksSnapshots: {
    value: false,
    given: { setUp: replicating },
    holds: ({ findings }) =>
      findings.every(({ check }) => check !== "snapshots"),
  },
  onlyOperations: {
    value: [1],
    holds: ({ history }) => history[0]?.index === 1,
  },
  interventions: {
    value: [{ atMs: 500, kind: "crash", node: "n0" }],
    holds: inTrace('"intervene"'),
  },
  onTrace: { value: () => {}, holds: (_, trace) => trace === "" },
  onLog: {
    value: ({ node }) => loggingNodes.add(node),
    holds: () => loggingNodes.delete("n0"),
  },
  maxEvents: {
    value: 3,
    holds: ({ violations }) => violations[0]?.check === "limit",
  },
};

for (const [name, { value, given, holds }] of Object.entries(EFFECTS)) {
  const holdsWith = async (options: Options) => {
    let trace = "";
    const onTrace = (line: string) => trace += line;
    return holds(
      await smallRun({ onTrace, ...given, ...options }).run(),
      trace,
    );
  };
  Deno.test(`a simulation respects \`${name}\``, async () => {
    assertEquals(
      [await holdsWith({}), await holdsWith({ [name]: value })],
      [false, true],
    );
  });
}
