/** The simulator's worker: loads nodes and runs simulations, one after the other. */
import { joinParent } from "../../process/worker_thread.ts";
import { guardConsole } from "../../report/terminal/safe_console.ts";
import { type Answer, WorkerError } from "../watched_worker.ts";
import { forbidProcess } from "./load.ts";
import { errorText } from "./own_frames.ts";
import { runTask } from "./run_task.ts";
import type { Task } from "./tasks.ts";

guardConsole();

const say = joinParent<Task, Answer>(async (task) => {
  try {
    await forbidden;
    say({ done: await runTask(task, say) });
  } catch (error) {
    say(
      error instanceof WorkerError
        ? { failed: error.kind, text: error.message }
        : { failed: "error", text: errorText(error) },
    );
  }
});

const forbidden = forbidProcess((why) => {
  say({ failed: "forbidden", text: why });
  throw new Error(`the node ${why}`);
});

say({ alive: undefined });
