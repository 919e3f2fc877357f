/** The lines through which a test sees the calls of Gyre's own node. */
import { assertEquals } from "@std/assert";
import { runNode } from "../../lib/commands/dispatcher.ts";
import { pipe } from "../../lib/core/stdio/pipe.ts";
import { memoryStreams } from "../support/memory_streams.ts";
import { SAMPLES } from "../support/samples.ts";

/** Runs the sample that sends an RPC. The end of the input cancels that RPC. */
async function listErrorLines(variable: string): Promise<unknown[]> {
  const { streams } = memoryStreams(SAMPLES[1]!.input);
  const host = {
    version: "0.0.0",
    main: "",
    self: () => ({ typed: [], file: "", args: [] }),
    hasVariable: (name: string) => name === variable,
  };
  const lines: unknown[] = [];
  const { error } = console;
  console.error = (line) => lines.push(line);
  try {
    await runNode(
      ["--log-level", "error"],
      host,
      (node, settings) =>
        pipe(streams.input, streams.lines, node, streams.output, settings),
    );
  } finally {
    console.error = error;
  }
  return lines;
}

Deno.test("Gyre's node logs the calls of its callbacks only during a test", async () => {
  assertEquals(await listErrorLines("GYRE_CALLBACKS"), ["gyre-callback(1)"]);
  assertEquals(await listErrorLines("GYRE_PROBE"), []);
});
