/** Computes the contents of the page's panels. */
import type {
  Intervention,
  InterventionOutcome,
  Snapshot,
} from "../../lib/testing/sim/mod.ts";
import type { MadeChange, NodeLog, PanelQuery, Panels } from "../panels.ts";
import { listUserRequests } from "./asked.ts";
import { createScene } from "./frame_of.ts";
import type { LoadedRun } from "./loaded_run.ts";
import { readLog } from "./log.ts";
import { listRaftLogs } from "./raft_logs.ts";
import { MAX_ROWS, type Recorder } from "./recorder.ts";
import { partitionRemark, remarkOn, timeoutRemark } from "./remark.ts";
import { drawRun } from "./run_diagram.ts";
import { listVerdicts } from "./verdicts.ts";

/** Returns the panels for the current state. Costly parts are left out unless they are wanted. */
export async function createPanels(
  run: LoadedRun,
  wanted: PanelQuery,
): Promise<Panels> {
  const { recorder, checker, shown: { state, playback } } = run;
  const { nowMs, events, steps, violations } = state;
  const { history } = playback.simulation;
  checker.update(wanted);
  const findings = checker.findingsAt(steps);
  const failed = findings.filter(({ outcome }) => outcome === "fail");
  const log = readLog(playback.log, nowMs, run.output.until(steps));
  const interventions = listOutcomes(playback.interventions, state);
  return {
    messages: wanted.messages === undefined
      ? undefined
      : recorder.messages(events, wanted.messages, MAX_ROWS),
    log: wanted.log ? log.shown : undefined,
    logs: wanted.logs ? await readRaftLogs(run, state) : undefined,
    chart: wanted.chart ? recorder.chart(events, nowMs) : undefined,
    faults: recorder.faults(),
    verdicts: listVerdicts(violations, findings, history),
    remark: state.over ? remarkOnEnd(run, state) : undefined,
    isCheckDue: checker.isDue,
    breaks: checker.needsSearch,
    diagram: wanted.drawing && drawRun(run, state, wanted.drawing),
    types: recorder.types(events),
    hasLosses: recorder.hasLosses(events),
    nodeTypes: recorder.nodeTypes(events),
    interventions,
    changed: interventions.map(({ intervention }) =>
      describeChangedMessage(intervention, recorder)
    ),
    made: wanted.made ? listMadeChanges(run, interventions) : undefined,
    asked: listUserRequests(state, history, playback.trace),
    codeError: run.monitor?.findError(state, {
      lastError: log.lastError,
      problems: [...violations, ...failed],
    }),
  };
}

async function readRaftLogs(
  { disks, recorder, shown }: LoadedRun,
  state: Snapshot,
): Promise<NodeLog[]> {
  const { interventions } = shown.playback;
  const onDisks = await disks?.at(state, recorder.faults(), interventions);
  return listRaftLogs(state, onDisks);
}

function remarkOnEnd(
  { recorder, shown: { playback } }: LoadedRun,
  { counts, services, events, interventions }: Snapshot,
): string | undefined {
  const endpoints = recorder.endpoints(events);
  const { history } = playback.simulation;
  const isUndisturbed = recorder.faults().length === 0 &&
    interventions.length === 0;
  return remarkOn(history, counts, playback.trace) ??
    (isUndisturbed ? timeoutRemark(history) : undefined) ??
    partitionRemark(recorder.faults(), {
      hasPeers: recorder.hasPeers(),
      services: services.filter((id) => endpoints.has(id)),
    });
}

/**
 * Returns the outcomes of all interventions. A cached state has no outcomes for
 * interventions that were made after it, so these are still to come.
 */
function listOutcomes(
  interventions: readonly Intervention[],
  state: Snapshot,
): InterventionOutcome[] {
  return interventions.map((intervention, i) =>
    state.interventions[i] ?? { intervention, outcome: "to come" }
  );
}

function listMadeChanges(
  { shown: { playback }, isReplicated, disks }: LoadedRun,
  outcomes: readonly InterventionOutcome[],
): MadeChange[] {
  const options = { isReplicated, hasDisks: disks !== undefined };
  return outcomes.flatMap(({ intervention: change, outcome }, number) => {
    const state = playback.stateBefore(number);
    if (outcome !== "done" || state === undefined) return [];
    return { number, change, before: createScene(state, options) };
  });
}

function describeChangedMessage(
  intervention: Intervention,
  recorder: Recorder,
): string | undefined {
  if (!("message" in intervention)) return undefined;
  const message = recorder.message(Infinity, intervention.message);
  if (message === undefined) return undefined;
  return `${message.type} ${message.src} → ${message.dest}`;
}
