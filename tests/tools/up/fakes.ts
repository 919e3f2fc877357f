/** Time for tests with fake processes and a fake server. */
import { nextMacrotask } from "../../../lib/testing/unit/macrotask.ts";
import { virtualTimers } from "../../support/nats/fake_client.ts";
import { replaced } from "../../support/replaced.ts";

/** Lets the streams of a fake process pass on their data. */
export async function settle() {
  for (let i = 0; i < 4; i++) await nextMacrotask();
}

/** Runs the global timers on a virtual clock. Like the real `clearTimeout`, its own accepts `undefined`. */
export function timers() {
  const virtual = virtualTimers();
  replaced<object>(globalThis, {
    clearTimeout: (cancel?: () => void) => cancel?.(),
  });
  return virtual;
}
