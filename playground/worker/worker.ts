/** The entry point of the simulation worker. */
import { errorMessage } from "../../lib/util/describe_error.ts";
import type { Failure } from "../failure.ts";
import type { WorkerCall, WorkerReply } from "../protocol.ts";
import { CodeFailure } from "./code_failure.ts";
import { lockDown } from "./lockdown.ts";
import { SimulatedSession } from "./session.ts";

// `lockDown` removes the global, so that the user's code can't talk to the page.
const tell: (told: WorkerReply) => void = globalThis.postMessage.bind(
  globalThis,
);
const session = new SimulatedSession(() => tell({ alive: true }));

globalThis.addEventListener(
  "message",
  async (event: MessageEvent<WorkerCall>) => {
    const { id, name, args } = event.data;
    try {
      tell({ id, result: await Reflect.apply(session[name], session, args) });
    } catch (error) {
      tell({ id, error: toFailure(error) });
    }
  },
);

// An error in a callback of the user's code would end the worker.
globalThis.addEventListener("error", (event) => {
  event.preventDefault();
  session.rejected(event.error);
});

// The user's code may forget to handle a failed request.
globalThis.addEventListener("unhandledrejection", (event) => {
  event.preventDefault();
  session.rejected(event.reason);
});

function toFailure(error: unknown): Failure {
  if (error instanceof CodeFailure) return error.failure;
  return { message: errorMessage(error) };
}

lockDown(globalThis);
tell({ alive: true });
