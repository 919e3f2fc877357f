import { assert, assertEquals, assertStrictEquals } from "@std/assert";
import process from "node:process";
import * as deno from "../../../lib/core/stdio/deno.ts";
import * as node from "../../../lib/core/stdio/node.ts";
import { collectGarbage } from "../../../lib/core/stdio/runtime.ts";
import { replaced } from "../../support/replaced.ts";

for (const [name, runtime] of Object.entries({ Deno: deno, "Node.js": node })) {
  Deno.test(`${name}: the first signal is reported, and stop removes all listeners`, async () => {
    const listeners = new Map<string, (name: string) => void>();
    const add = listeners.set.bind(listeners);
    const remove = listeners.delete.bind(listeners);
    using _deno = replaced(Deno, {
      addSignalListener: add,
      removeSignalListener: remove,
    });
    using _node = replaced<object>(process, { on: add, off: remove });
    const { received, stop } = runtime.onSignals();
    assertEquals(
      listeners.has("SIGTERM"),
      runtime === node || Deno.build.os !== "windows",
    );
    listeners.get("SIGINT")!("SIGINT");
    stop();
    assertEquals([await received, listeners.size], ["SIGINT", 0]);
  });

  Deno.test(`${name}: settled waits for a chain of promises`, async () => {
    let isDone = false;
    const settled = new Promise((resolve) =>
      runtime.eventLoop.afterMicrotasks(() => resolve(isDone))
    );
    Promise.resolve().then().then().then(() => isDone = true);
    assertEquals(await settled, true);
  });

  Deno.test(`${name}: it reports the memory of the heap and of the process`, () => {
    const { heapUsed, rss } = runtime.memoryUsage();
    assert(heapUsed > 0 && rss > 0);
  });
}

Deno.test("collectGarbage: it asks for a collection that returns memory to the system", async () => {
  const calls: unknown[] = [];
  using _gc = replaced<object>(globalThis, {
    gc: (options: unknown) => calls.push(options),
  });
  await collectGarbage();
  assertEquals(calls, [{
    type: "major",
    execution: "sync",
    flavor: "last-resort",
  }]);
});

Deno.test("Deno: streams other than its own stdin and stdout stay as they are", () => {
  const own = {
    read: () => Promise.resolve(null),
    write: () => Promise.resolve(0),
  };
  assertStrictEquals(deno.speedUpStreams(own, Deno.stdout).input, own);
  assertStrictEquals(deno.speedUpStreams(Deno.stdin, own).output, own);
});
