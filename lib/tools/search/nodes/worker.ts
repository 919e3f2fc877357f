/**
 * The simulator's worker: loads nodes and runs simulations, one after the
 * other.
 */
import { leaveLimitToSearch } from "../../modules/guarded_call.ts";
import { joinParent } from "../../process/worker_thread.ts";
import { guardConsole } from "../../report/terminal/safe_console.ts";
import { type Answer, toFailedAnswer } from "../watched_worker.ts";
import { forbidProcess } from "./forbid_process.ts";
import { errorText } from "../../modules/own_frames.ts";
import { runTask } from "./run_task.ts";
import type { Task } from "./tasks.ts";

guardConsole();

const send = joinParent<Task, Answer>(async (task) => {
  try {
    await processGuarded;
    send({ done: await runTask(task, send) });
  } catch (error) {
    send(toFailedAnswer(error, errorText));
  }
});

const processGuarded = forbidProcess((why) => {
  send({ failed: "forbidden", text: why });
  throw new Error(`the node ${why}`);
});

send({ loaded: leaveLimitToSearch() });
