import { assertEquals } from "@std/assert";
import {
  countRpcListeners,
  recordAddedListeners,
} from "../../lib/util/abort_listeners.ts";
import { onAbort } from "../../lib/util/on_abort.ts";

Deno.test("abort listeners: an RPC's listener counts until it is removed", () => {
  const controller = new AbortController();
  const { signal } = controller;
  const called: string[] = [];
  const kept = () => called.push("kept");
  const removed = () => called.push("removed");
  assertEquals(countRpcListeners(signal), 0);
  recordAddedListeners(signal, () => signal.addEventListener("abort", kept));
  recordAddedListeners(signal, () => signal.addEventListener("abort", removed));
  assertEquals(countRpcListeners(signal), 2);
  signal.removeEventListener("abort", removed);
  assertEquals(countRpcListeners(signal), 1);
  controller.abort();
  assertEquals(called, ["kept"]);
});

Deno.test("abort listeners: an RPC's callback counts in place of the shared listener", () => {
  const { signal } = new AbortController();
  const stop = recordAddedListeners(signal, () => onAbort(signal, () => {}));
  assertEquals(countRpcListeners(signal), 1);
  stop();
  assertEquals(countRpcListeners(signal), 0);
});

Deno.test("abort listeners: those of other work don't count, before or after an RPC", () => {
  const { signal } = new AbortController();
  onAbort(signal, () => {});
  recordAddedListeners(signal, () => onAbort(signal, () => {}));
  onAbort(signal, () => {});
  signal.addEventListener("abort", () => {});
  assertEquals(countRpcListeners(signal), 1);
});

Deno.test("onAbort: a signal that has aborted calls back at once, and gets no listener", () => {
  const signal = AbortSignal.abort();
  let calls = 0;
  recordAddedListeners(signal, () => onAbort(signal, () => calls++));
  assertEquals([calls, countRpcListeners(signal)], [1, 0]);
});
