import { assertEquals } from "@std/assert";
import { EventEmitter } from "node:events";
import { onUnhandledRejection } from "../../lib/util/unhandled.ts";
import { replaced } from "../support/replaced.ts";

/** Listens as in a runtime with these globals, and without `Deno`. */
function listenWith(
  globals: object,
  options?: { suspendOtherListeners: boolean },
) {
  const reasons: unknown[] = [];
  const environment = replaced<object>(globalThis, {
    Deno: undefined,
    ...globals,
  });
  Reflect.deleteProperty(globalThis, "Deno");
  const stop = onUnhandledRejection((reason) => reasons.push(reason), options);
  return { reasons, stop, ...environment };
}

const NO_WEB_EVENTS = {
  addEventListener: undefined,
  removeEventListener: undefined,
};

Deno.test("unhandled: the web's event is reported and cancelled, until the stop", () => {
  const target = new EventTarget();
  using listening = listenWith({
    process: undefined,
    addEventListener: target.addEventListener.bind(target),
    removeEventListener: target.removeEventListener.bind(target),
  });
  function endsProcess(reason: string) {
    const event = new Event("unhandledrejection", { cancelable: true });
    return target.dispatchEvent(
      Object.assign(event, { reason, promise: Promise.resolve() }),
    );
  }
  assertEquals(endsProcess("first"), false);
  listening.stop();
  assertEquals(endsProcess("second"), true);
  assertEquals(listening.reasons, ["first"]);
});

for (const options of [undefined, { suspendOtherListeners: true }]) {
  const others = options ? "wait" : "go on";
  Deno.test(`unhandled: Node.js reports each promise once, while other listeners ${others}`, () => {
    const seenByOthers: unknown[] = [];
    const process = new EventEmitter().on(
      "unhandledRejection",
      (reason) => seenByOthers.push(reason),
    );
    using listening = listenWith({ process, ...NO_WEB_EVENTS }, options);
    const promise = Promise.resolve();
    process.emit("unhandledRejection", 1, promise);
    process.emit("unhandledRejection", 2, promise);
    listening.stop();
    process.emit("unhandledRejection", 3, Promise.resolve());
    assertEquals(listening.reasons, [1]);
    assertEquals(seenByOthers, options ? [3] : [1, 2, 3]);
  });
}
