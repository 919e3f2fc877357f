/** The worker of `gyre sim --bin`: plays runs, one after the other. */
import { LockExperiment } from "../../process/lock_experiment.ts";
import { openMachine } from "../../process/open_machine.ts";
import { unexpectedText } from "../../report/terminal/unexpected_error.ts";
import { playRun } from "./play_run.ts";
import type { Answer } from "../watched_worker.ts";
import { joinParent } from "../../process/worker_thread.ts";
import { packForParent, type Task } from "./tasks.ts";

/** The shortest time between two signs of life, in ms. */
const ALIVE_MS = 50;

let aliveAt = 0;

const say = joinParent<Task, Answer>(async (task) => {
  const { run, demands, core, folder, stallMs } = task;
  try {
    const experiment = run.experiment && new LockExperiment(run.experiment);
    const machine = await openMachine({ ...run, core, folder, experiment });
    const played = await playRun(run, demands, machine, showLife, stallMs);
    const record = played.record ?? experiment?.record;
    say({ done: packForParent({ ...played, record }) });
  } catch (error) {
    say({ failed: "error", text: unexpectedText(error) });
  }
});

function showLife(): void {
  if (performance.now() - aliveAt < ALIVE_MS) return;
  aliveAt = performance.now();
  say({ alive: undefined });
}

say({ alive: undefined });
