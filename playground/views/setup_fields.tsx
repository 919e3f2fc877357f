/** The fields for the options of a new run. */
import type { VNode } from "preact";
import { SIMULATION_DEFAULTS } from "../../lib/testing/sim/options.ts";
import type { Latency } from "../../lib/testing/sim/mod.ts";
import type { LinkedOptions } from "../../lib/testing/sim/link.ts";
import { FAULT_KINDS, type FaultKind } from "../../lib/testing/trace/fault.ts";
import { faultKinds } from "./faults.ts";

const DISTRIBUTIONS: readonly Latency["distribution"][] = [
  "constant",
  "uniform",
  "exponential",
];

/** The simulator's default latencies. */
const DEFAULT_LATENCY: Latency = { distribution: "exponential", meanMs: 5 };
const DEFAULT_CLIENT_LATENCY: Latency = { distribution: "constant", meanMs: 0 };

/** A description of each kind of random fault. */
const EFFECTS: Readonly<Record<FaultKind, string>> = {
  loss: "messages get lost",
  duplication: "messages arrive twice",
  reordering: "messages overtake each other",
  corruption: "nodes receive broken messages",
  stray: "a reply arrives again, from the wrong node",
  refusal: "nodes fail to send requests",
  slow: "messages from one node to another take longer",
  partition: "some nodes can’t reach others",
  crash: "nodes lose their memory, and restart",
  wipe: "nodes lose their disks, and restart",
  pause: "nodes stop for a while",
  drift: "a node’s clock is too fast or too slow",
  "wall-clock": "a node’s date and time jump",
  busy: "a node computes slowly",
  throw: "callbacks of RPCs throw errors",
};

interface FieldsProps {
  options: LinkedOptions;
  change: (changes: Partial<LinkedOptions>) => void;
}

/** The sizes of the cluster and of its load, and the seed. */
export function LoadFields({ options, change }: FieldsProps): VNode {
  const {
    seed,
    nodes = SIMULATION_DEFAULTS.nodes,
    clients = nodes,
    operations = SIMULATION_DEFAULTS.operations,
    durationMs = SIMULATION_DEFAULTS.durationMs,
  } = options;
  return (
    <>
      <NumberField
        label="Nodes"
        value={nodes}
        max={25}
        change={(value) => change({ nodes: value })}
      />
      <NumberField
        label="Seed"
        value={seed}
        min={0}
        max={Number.MAX_SAFE_INTEGER}
        change={(value) => change({ seed: value })}
      />
      <NumberField
        label="Clients"
        value={clients}
        max={50}
        change={(value) => change({ clients: value })}
      />
      <NumberField
        label="Number of requests"
        value={operations}
        min={0}
        max={20_000}
        change={(value) => change({ operations: value })}
      />
      <NumberField
        label="Seconds of requests"
        value={durationMs / 1000}
        max={600}
        change={(seconds) => change({ durationMs: seconds * 1000 })}
      />
    </>
  );
}

/** The latencies, and the timeout of RPCs. */
export function TimingFields(
  { options: { network, nodeOptions }, change }: FieldsProps,
): VNode {
  const { latency = DEFAULT_LATENCY, clientLatency = DEFAULT_CLIENT_LATENCY } =
    network ?? {};
  const setLatency = (changes: Partial<Latency>) =>
    change({ network: { ...network, latency: { ...latency, ...changes } } });
  const setClientLatency = (meanMs: number) =>
    change({
      network: { ...network, clientLatency: { ...clientLatency, meanMs } },
    });
  const setDistribution = (index: number) =>
    setLatency({ distribution: DISTRIBUTIONS[index] ?? latency.distribution });
  return (
    <>
      <label class="stacked">
        Latency
        <select
          value={latency.distribution}
          onChange={(event) =>
            setDistribution(event.currentTarget.selectedIndex)}
        >
          {DISTRIBUTIONS.map((name) => <option key={name}>{name}</option>)}
        </select>
      </label>
      <NumberField
        label="Mean latency, ms"
        value={latency.meanMs}
        min={0}
        max={5000}
        change={(meanMs) => setLatency({ meanMs })}
      />
      <NumberField
        label="Client latency, ms"
        value={clientLatency.meanMs}
        min={0}
        max={5000}
        change={setClientLatency}
      />
      <NumberField
        label="RPC timeout, ms"
        value={nodeOptions?.rpcTimeoutMs ?? 2000}
        max={60_000}
        change={(rpcTimeoutMs) =>
          change({ nodeOptions: { ...nodeOptions, rpcTimeoutMs } })}
      />
    </>
  );
}

/**
 * A checkbox for each kind of random fault, and descriptions of the chosen
 * kinds.
 */
export function FaultFields({ options, change }: FieldsProps): VNode {
  const chosen = faultKinds(options);
  const toggle = (toggled: FaultKind) => {
    // The kinds keep their order, so that equal settings give the same link.
    const faults = FAULT_KINDS.filter((kind) =>
      kind === toggled ? !chosen.includes(kind) : chosen.includes(kind)
    );
    change({ faults });
  };
  return (
    <fieldset class="wide">
      <legend>Random faults</legend>
      <div class="checks">
        {FAULT_KINDS.map((kind) => (
          <label key={kind} title={EFFECTS[kind]}>
            <input
              type="checkbox"
              checked={chosen.includes(kind)}
              onChange={() => toggle(kind)}
            />
            {kind}
          </label>
        ))}
      </div>
      <ul class="soft effects">
        {chosen.filter((kind) => kind in EFFECTS).map((kind) => (
          <li key={kind}>{kind}: {EFFECTS[kind]}</li>
        ))}
      </ul>
    </fieldset>
  );
}

function NumberField(
  { label, value, min = 1, max, change }: {
    label: string;
    value: number;
    min?: number;
    max: number;
    change: (value: number) => void;
  },
): VNode {
  return (
    <label class="stacked">
      {label}
      <input
        type="number"
        required
        step={Number.isInteger(value) ? 1 : "any"}
        min={min}
        max={max}
        value={value}
        onInput={(event) => {
          const { valueAsNumber } = event.currentTarget;
          if (!Number.isNaN(valueAsNumber)) change(valueAsNumber);
        }}
      />
    </label>
  );
}
