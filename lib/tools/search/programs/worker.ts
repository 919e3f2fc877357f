/** The worker of `gyre sim --bin`: plays runs, one after the other. */
import { leaveLimitToSearch } from "../../modules/guarded_call.ts";
import { LockExperiment } from "../../process/lock_experiment.ts";
import { useAnalysis } from "../../process/native/executable.ts";
import { openMachine } from "../../process/open_machine.ts";
import { unexpectedText } from "../../report/terminal/unexpected_error.ts";
import { playRun } from "./play_run.ts";
import { type Answer, toFailedAnswer } from "../watched_worker.ts";
import { joinParent } from "../../process/worker_thread.ts";
import { packForParent, poolOf, type Task } from "./tasks.ts";

/** The shortest time between two heartbeats, in ms. */
const ALIVE_MS = 50;

let lastHeartbeatMs = 0;

const send = joinParent<Task, Answer>(async (task) => {
  const { run, demands, core, folder, stallMs, analysis } = task;
  try {
    if (analysis) useAnalysis(analysis);
    if (run.workloadFile) {
      const { loadWorkloadFile } = await import(
        "../../modules/workload_file.ts"
      );
      await loadWorkloadFile(run.workloadFile);
    }
    const experiment = run.experiment
      ? new LockExperiment(run.experiment)
      : undefined;
    const machine = await openMachine({
      ...run,
      core,
      folder,
      experiment,
      idPool: poolOf(run),
      usesCheckpoints: !run.startsAnew,
    });
    const played = await playRun(run, demands, machine, sendHeartbeat, stallMs);
    const record = played.record ?? experiment?.record;
    send({ done: packForParent({ ...played, record }) });
  } catch (error) {
    send(toFailedAnswer(error, unexpectedText));
  }
});

function sendHeartbeat(): void {
  if (performance.now() - lastHeartbeatMs < ALIVE_MS) return;
  lastHeartbeatMs = performance.now();
  send({ alive: undefined });
}

send({ loaded: leaveLimitToSearch() });
