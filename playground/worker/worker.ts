/** The entry point of the simulation worker. */
import { errorMessage } from "../../lib/util/describe_error.ts";
import type { Failure } from "../failure.ts";
import type { WorkerCall, WorkerReply } from "../protocol.ts";
import { CodeFailure } from "./code_failure.ts";
import { lockDown } from "./lockdown.ts";
import { SimulatedSession } from "./session.ts";

// Save `postMessage` now. `lockDown` removes the global, so that the user's
// code can't talk to the page.
const sendReply: (reply: WorkerReply) => void = globalThis.postMessage.bind(
  globalThis,
);
const session = new SimulatedSession(() => sendReply({ alive: true }));

globalThis.addEventListener(
  "message",
  async (event: MessageEvent<WorkerCall>) => {
    const { id, name, args } = event.data;
    try {
      sendReply({
        id,
        result: await Reflect.apply(session[name], session, args),
      });
    } catch (error) {
      sendReply({ id, error: toFailure(error) });
    }
  },
);

// Without this listener, an error in a callback of the user's code would end
// the worker.
globalThis.addEventListener("error", (event) => {
  event.preventDefault();
  session.noteUncaughtError(event.error);
});

// The user's code may forget to handle a failed request.
globalThis.addEventListener("unhandledrejection", (event) => {
  event.preventDefault();
  session.noteUncaughtError(event.reason);
});

function toFailure(error: unknown): Failure {
  if (error instanceof CodeFailure) return error.failure;
  return { message: errorMessage(error) };
}

lockDown(globalThis);
sendReply({ alive: true });
