/** The drawer with the settings of a new run. */
import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import type { LinkedOptions, LinkedRun } from "../../lib/testing/sim/link.ts";
import {
  allFiles,
  type File,
  file,
  fileFor,
  isOwn,
  isStored,
  openFile,
  openForWorkload,
} from "../page/files.ts";
import { showLesson } from "../page/lesson.ts";
import { addHistoryEntry, ownLesson } from "../page/links.ts";
import { drawer, settings, tab } from "../page/model.ts";
import { lastRepetition } from "../page/repetition.ts";
import { begin, togglePlay } from "../page/run.ts";
import {
  baseWorkload,
  createRun,
  isReplicated,
  RAFT_DEMO,
  TEXTBOOK,
  WORKLOADS,
  workloadTitle,
} from "../runs.ts";
import { submitting } from "./elements.ts";
import { useFocusInside } from "./focus.ts";
import { FaultFields, LoadFields, TimingFields } from "./setup_fields.tsx";

/**
 * Random seeds stay below this number, so that they are short enough to tell to
 * someone.
 */
const SEED_LIMIT = 1e6;

/**
 * The form with which the user chooses a workload, a node and options, and
 * starts a run.
 */
export function SetupDrawer(): VNode {
  // The first lessons have no clients, so a run with their options would be idle.
  const isIdle = ownLesson.value?.run.options.operations === 0;
  const offered = isIdle ? RAFT_DEMO : settings.value;
  const workload = useSignal(offered.workload);
  const options = useSignal<LinkedOptions>(offered.options);
  // A lesson's run has a source too, but that is not one of the user's files.
  const runsUserFile = settings.value.source !== undefined &&
    ownLesson.value === undefined;
  /** The id of the chosen file; `undefined` for Gyre's own node. */
  const fileId = useSignal(runsUserFile ? file.value.id : undefined);
  const files = offeredFiles(workload.value);
  const chosenFile = chooseFile(files, fileId.value);

  const change = (changes: Partial<LinkedOptions>) =>
    options.value = { ...options.value, ...changes };
  const chooseWorkload = (name: string) => {
    workload.value = name;
    // The Raft demo has only one client, which doesn't suit other workloads. Its
    // options are replaced unless the user has edited them.
    if (options.value === RAFT_DEMO.options) {
      options.value = createRun(name).options;
    }
  };
  const start = () =>
    startRun({ workload: workload.value, options: options.value }, chosenFile);
  const startWithAnotherSeed = () => {
    change({ seed: Math.floor(Math.random() * SEED_LIMIT) });
    start();
  };
  return (
    <section
      class="drawer"
      aria-labelledby="setup-title"
      ref={useFocusInside<HTMLElement>()}
    >
      <h2 id="setup-title">New run</h2>
      <form class="setup" onSubmit={submitting(start)}>
        <WorkloadChoice workload={workload.value} choose={chooseWorkload} />
        <NodeChoice
          files={files}
          chosen={chosenFile}
          choose={(id) => fileId.value = id}
        />
        <LoadFields options={options.value} change={change} />
        <TimingFields options={options.value} change={change} />
        <FaultFields options={options.value} change={change} />
        <Actions startWithAnotherSeed={startWithAnotherSeed} />
      </form>
    </section>
  );
}

/**
 * Returns the file with an id. After a change of the workload, that file may no
 * longer be on offer, and the first one takes its place.
 */
function chooseFile(
  files: readonly File[],
  fileId: string | undefined,
): File | undefined {
  if (fileId === undefined) return undefined;
  return files.find(({ id }) => id === fileId) ?? files[0];
}

function WorkloadChoice(
  { workload, choose }: {
    workload: string;
    choose: (workload: string) => void;
  },
): VNode {
  return (
    <label class="stacked double">
      Workload
      <select
        value={workload}
        onChange={(event) => choose(event.currentTarget.value)}
      >
        {WORKLOADS.map((name) => (
          <option key={name} value={name}>{workloadTitle(name)}</option>
        ))}
      </select>
    </label>
  );
}

/** Offers the user's files and Gyre's own node. `undefined` means Gyre's node. */
function NodeChoice({ files, chosen, choose }: {
  files: readonly File[];
  chosen: File | undefined;
  choose: (fileId: string | undefined) => void;
}): VNode {
  return (
    <label class="stacked double">
      Node
      <select
        value={chosen?.id ?? ""}
        onChange={(event) => choose(event.currentTarget.value || undefined)}
      >
        <option value="">Gyre’s own code</option>
        {files.map(({ id, name }) => (
          <option key={id} value={id}>{name}</option>
        ))}
      </select>
    </label>
  );
}

function Actions(
  { startWithAnotherSeed }: { startWithAnotherSeed: () => void },
): VNode {
  return (
    <div class="row wide">
      <button type="submit" class="button primary">Start</button>
      <button
        type="button"
        class="button"
        onClick={({ currentTarget: { form } }) => {
          if (form?.reportValidity()) startWithAnotherSeed();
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
  );
}

/** Returns the open file if it is for this workload, and otherwise the workload's usual file. */
function fittingFile(workload: string): File {
  const fits = baseWorkload(file.value.workload) === baseWorkload(workload);
  return fits ? file.value : fileFor(workload);
}

/** Returns the files to choose from: the user's open file, the one for the workload, and all stored ones. */
function offeredFiles(workload: string): File[] {
  const open = isOwn.value ? [file.value] : [];
  const stored = allFiles.value.filter(({ id }) => isStored(id));
  const files = [...open, fittingFile(workload), ...stored];
  return files.filter(({ id }, index) =>
    files.findIndex((other) => other.id === id) === index
  );
}

/**
 * Closes the drawer, and plays a run with a file's code, or with Gyre's own
 * node if there is no file.
 */
async function startRun(
  chosen: LinkedRun,
  nodeFile: File | undefined,
): Promise<void> {
  addHistoryEntry();
  drawer.value = undefined;
  showLesson(undefined);
  lastRepetition.value = undefined; // the new run may equal the last one
  let run: LinkedRun;
  if (nodeFile === undefined) {
    openFile(fittingFile(chosen.workload));
    run = { ...chosen, ...TEXTBOOK };
  } else {
    openForWorkload(nodeFile, chosen.workload);
    if (!isStored(nodeFile.id)) tab.value = "code"; // the user has yet to write it
    run = { ...chosen, source: nodeFile.code };
  }
  // The form has no field for Raft's kind of elections, so it carries over.
  const keepsPlainElections = isReplicated(run) &&
    settings.value.hasPlainElections;
  await begin(keepsPlainElections ? { ...run, hasPlainElections: true } : run);
  togglePlay();
}
