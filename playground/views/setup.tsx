/** The drawer with the settings of a new run. */
import { useSignal } from "@preact/signals";
import type { Latency, LinkedOptions } from "../../lib/testing/sim/mod.ts";
import { FAULT_KINDS, type FaultKind } from "../../lib/testing/trace/fault.ts";
import {
  allFiles,
  file,
  fileFor,
  isOwn,
  isStored,
  openFile,
  openFor,
} from "../page/files.ts";
import { showLesson } from "../page/lesson.ts";
import { addEntry, ownLesson } from "../page/links.ts";
import { drawer, settings, tab } from "../page/model.ts";
import { kindsOf } from "./faults.ts";
import { begin, togglePlay } from "../page/run.ts";
import {
  baseOf,
  isReplicated,
  OPENING,
  runOf,
  TEXTBOOK,
  titleOf,
  WORKLOADS,
} from "../runs.ts";
import { useFocusInside } from "./focus.ts";

const DISTRIBUTIONS: readonly Latency["distribution"][] = [
  "constant",
  "uniform",
  "exponential",
];

/** The simulator's default latency. */
const USUAL: Latency = { distribution: "exponential", meanMs: 5 };
const USUAL_TO_CLIENTS: Latency = { distribution: "constant", meanMs: 0 };

/** The effects of the random faults. */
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

export function SetupDrawer() {
  const workload = useSignal(settings.value.workload);
  /** The id of the chosen file; `undefined` for Gyre's own node. */
  const chosen = useSignal(
    settings.value.source === undefined || ownLesson.value !== undefined
      ? undefined
      : file.value.id,
  );
  const draft = useSignal<LinkedOptions>(settings.value.options);
  const set = (change: Partial<LinkedOptions>) =>
    draft.value = { ...draft.value, ...change };
  const options = draft.value;
  const latency = options.network?.latency ?? USUAL;
  const toClients = options.network?.clientLatency ?? USUAL_TO_CLIENTS;
  const faults = kindsOf(options);
  const setLatency = (change: Partial<Latency>) =>
    set({
      network: { ...options.network, latency: { ...latency, ...change } },
    });
  const isSame = baseOf(file.value.workload) === baseOf(workload.value);
  const usual = fileFor(workload.value);
  const first = isSame || isOwn.value ? [file.value] : [];
  if (!isSame && usual.id !== file.value.id) first.push(usual);
  const others = allFiles.value.filter(({ id }) =>
    isStored(id) && first.every((one) => one.id !== id)
  );
  const mine = [...first, ...others];
  const node = chosen.value === undefined
    ? undefined
    : mine.find(({ id }) => id === chosen.value) ?? mine[0];
  const run = async () => {
    addEntry();
    drawer.value = undefined;
    showLesson(undefined);
    const next = { workload: workload.value, options: draft.value };
    if (node === undefined) openFile(isSame ? file.value : usual);
    else openFor(node, next.workload);
    // The user has yet to write it.
    if (node !== undefined && !isStored(node.id)) tab.value = "code";
    const whole = {
      ...next,
      ...node === undefined ? TEXTBOOK : { source: node.code },
    };
    const isPlain = isReplicated(whole) && settings.value.hasPlainElections;
    await begin(isPlain ? { ...whole, hasPlainElections: true } : whole);
    togglePlay();
  };
  return (
    <section
      class="drawer"
      aria-labelledby="setup-title"
      ref={useFocusInside<HTMLElement>()}
    >
      <h2 id="setup-title">New run</h2>
      <form
        class="setup"
        onSubmit={(event) => {
          event.preventDefault();
          run();
        }}
      >
        <label class="stacked double">
          Workload
          <select
            value={workload}
            onChange={({ currentTarget: { value } }) => {
              workload.value = value;
              // The first run has only one client.
              if (draft.value === OPENING.options) {
                draft.value = runOf(value).options;
              }
            }}
          >
            {WORKLOADS.map((name) => (
              <option key={name} value={name}>
                {titleOf(name)}
              </option>
            ))}
          </select>
        </label>
        <label class="stacked double">
          Node
          <select
            value={node?.id ?? ""}
            onChange={(event) =>
              chosen.value = event.currentTarget.value || undefined}
          >
            <option value="">Gyre’s own code</option>
            {mine.map(({ id, name }) => (
              <option key={id} value={id}>{name}</option>
            ))}
          </select>
        </label>
        <NumberField
          label="Nodes"
          value={options.nodes ?? 3}
          max={25}
          change={(nodes) => set({ nodes })}
        />
        <NumberField
          label="Seed"
          value={options.seed}
          min={0}
          max={Number.MAX_SAFE_INTEGER}
          change={(seed) => set({ seed })}
        />
        <NumberField
          label="Clients"
          value={options.clients ?? options.nodes ?? 3}
          max={50}
          change={(clients) => set({ clients })}
        />
        <NumberField
          label="Number of requests"
          value={options.operations ?? 100}
          min={0}
          max={20_000}
          change={(operations) => set({ operations })}
        />
        <NumberField
          label="Seconds of requests"
          value={(options.durationMs ?? 10_000) / 1000}
          max={600}
          change={(s) => set({ durationMs: s * 1000 })}
        />
        <label class="stacked">
          Latency
          <select
            value={latency.distribution}
            onChange={(event) =>
              setLatency({
                distribution: event.currentTarget
                  .value as Latency["distribution"],
              })}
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
          value={toClients.meanMs}
          min={0}
          max={5000}
          change={(meanMs) =>
            set({
              network: {
                ...options.network,
                clientLatency: { ...toClients, meanMs },
              },
            })}
        />
        <NumberField
          label="RPC timeout, ms"
          value={options.nodeOptions?.rpcTimeoutMs ?? 2000}
          max={60_000}
          change={(rpcTimeoutMs) =>
            set({ nodeOptions: { ...options.nodeOptions, rpcTimeoutMs } })}
        />
        <fieldset class="wide">
          <legend>Random faults</legend>
          <div class="checks">
            {FAULT_KINDS.map((kind) => (
              <label key={kind} title={EFFECTS[kind]}>
                <input
                  type="checkbox"
                  checked={faults.includes(kind)}
                  onChange={(event) =>
                    set({
                      faults: withOrWithout(
                        faults,
                        kind,
                        event.currentTarget.checked,
                      ),
                    })}
                />
                {kind}
              </label>
            ))}
          </div>
          <ul class="soft effects">
            {faults.map((kind) =>
              kind in EFFECTS && (
                <li key={kind}>{kind}: {EFFECTS[kind as FaultKind]}</li>
              )
            )}
          </ul>
        </fieldset>
        <div class="row wide">
          <button type="submit" class="button primary">Start</button>
          <button
            type="button"
            class="button"
            onClick={() => {
              set({ seed: Math.floor(Math.random() * 1e6) });
              run();
            }}
          >
            Start with another seed
          </button>
          <button
            type="button"
            class="button quiet"
            onClick={() => drawer.value = undefined}
          >
            Close
          </button>
        </div>
      </form>
    </section>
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
) {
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

/** Adds or removes an item, and keeps the order of the list, so that equal settings give the same link. */
function withOrWithout(
  faults: readonly FaultKind[],
  kind: FaultKind,
  wanted: boolean,
): FaultKind[] {
  return FAULT_KINDS.filter((one) =>
    one === kind ? wanted : faults.includes(one)
  );
}
