/** Watching a run of the user's code for mistakes. */
import { assertEquals } from "@std/assert";
import type { Workload } from "../../../lib/testing/sim/mod.ts";
import type { Playback } from "../../../playground/worker/playback.ts";
import { CodeMonitor } from "../../../playground/worker/code_monitor.ts";
import { Recorder } from "../../../playground/worker/recorder.ts";
import { nodeSnapshot, send, snapshot, toTrace } from "./samples.ts";

/** Returns the monitor of a run that is at 100 ms, and in which n0 has sent "gossip". */
function monitorOf(script: string): CodeMonitor {
  const trace = toTrace(send(1, 0, "n0", "n1", { type: "gossip" }));
  const playback = { trace, log: [], simulation: { nowMs: 100, history: [] } };
  return new CodeMonitor(
    script,
    {} as Workload,
    playback as unknown as Playback,
    new Recorder(trace),
  );
}

Deno.test("monitor: a handler in a comment doesn't count, and a string starts no comment", () => {
  const state = snapshot({ events: 1, nodes: [nodeSnapshot()] });
  const lacksHandler = (script: string) =>
    monitorOf(script).findError(state, { lastError: undefined, problems: [] })
      ?.message.includes("no handler") ?? false;
  assertEquals(
    [
      '// node.on("gossip", merge);',
      '/* It\'s off:\nnode.on("gossip", merge); */',
      'log("//", `/*`, /\\//); node.on("gossip", merge); /* on */',
    ].map(lacksHandler),
    [true, true, false],
  );
});

Deno.test("monitor: a flood is reported again only if the run has changed before it", () => {
  const flood = { nodes: [nodeSnapshot()], messages: Array(150) };
  const isReportedAgain = (firstMs: number) => {
    const monitor = monitorOf("");
    monitor.detectFlood(snapshot({ ...flood, nowMs: firstMs }));
    monitor.forgetLater();
    return monitor.detectFlood(snapshot({ ...flood, nowMs: 300 }));
  };
  assertEquals([100, 200].map(isReportedAgain), [false, true]);
});

Deno.test("monitor: an uncaught error counts from its own time on, and a change at that time keeps it", () => {
  const monitor = monitorOf("");
  monitor.noteRejection(new Error("first"));
  monitor.noteRejection(new Error("second"));
  monitor.forgetLater();
  const errorAt = (nowMs: number) =>
    monitor.findError(snapshot({ nowMs, nodes: [nodeSnapshot()] }), {
      lastError: undefined,
      problems: [],
    })
      ?.message.split(" (")[0];
  assertEquals([99, 100].map(errorAt), [undefined, "Error: first"]);
});
