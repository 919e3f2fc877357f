import { assertEquals } from "@std/assert";
import {
  joinParent,
  startThread,
} from "../../../lib/tools/process/worker_thread.ts";
import { replaced } from "../../support/replaced.ts";

Deno.test("a thread's messages and errors reach its parent, which goes on", () => {
  const events: unknown[] = [];
  class FakeWorker {
    constructor(...args: unknown[]) {
      events.push(args);
    }
  }
  using _ = replaced<object>(globalThis, { Worker: FakeWorker });
  const worker = startThread(
    "url",
    (data) => events.push(data),
    (text) => events.push(`error ${text}`),
  ) as Worker;
  worker.onmessage!(new MessageEvent("message", { data: 1 }));
  const error = new ErrorEvent("error", { message: "boom", cancelable: true });
  worker.onerror!(error);
  assertEquals(
    [events, error.defaultPrevented],
    [[
      ["url", { type: "module" }],
      1,
      "error boom",
    ], true],
  );
});

Deno.test("a worker exchanges messages with its parent", () => {
  const events: unknown[] = [];
  using _ = replaced<object>(globalThis, {
    onmessage: null,
    postMessage: (data: unknown) => events.push(`sent ${data}`),
  });
  joinParent((data) => events.push(`got ${data}`))(1);
  (globalThis as unknown as Worker).onmessage!(
    new MessageEvent("message", { data: 2 }),
  );
  assertEquals(events, ["sent 1", "got 2"]);
});
