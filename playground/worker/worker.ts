/** The entry point of the simulation worker. */
import type { Failure } from "../failure.ts";
import type { Asked, Told } from "../protocol.ts";
import { lockDown } from "./lockdown.ts";
import { CodeFailure } from "./own_node.ts";
import { SimulatedSession } from "./session.ts";

const tell = (globalThis.postMessage as (told: Told) => void).bind(globalThis);
const session = new SimulatedSession(() => tell({ alive: true }));

globalThis.addEventListener("message", async (event) => {
  const { id, name, args } = (event as MessageEvent<Asked>).data;
  try {
    const does = session[name] as (...args: unknown[]) => Promise<unknown>;
    tell({ id, result: await does.apply(session, args) });
  } catch (error) {
    tell({ id, error: failureOf(error) });
  }
});

// An error in a callback of the user's code would end the worker.
globalThis.addEventListener("error", (event) => {
  event.preventDefault();
  session.rejected((event as ErrorEvent).error);
});

// The user's code may forget to handle a failed request.
globalThis.addEventListener("unhandledrejection", (event) => {
  event.preventDefault();
  session.rejected((event as PromiseRejectionEvent).reason);
});

function failureOf(error: unknown): Failure {
  if (error instanceof CodeFailure) return error.failure;
  return { message: error instanceof Error ? error.message : String(error) };
}

lockDown();
tell({ alive: true });
