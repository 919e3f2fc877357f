/** The log and the exit code of a program whose streams are in memory. */
import {
  assertEquals,
  assertStrictEquals,
  assertStringIncludes,
} from "@std/assert";
import { stderr } from "../../../lib/core/stdio/deno.ts";
import {
  run,
  type RunOptions,
  serve,
  type ServeOptions,
} from "../../../lib/core/stdio/mod.ts";
import { Shutdown } from "../../../lib/core/stdio/shutdown.ts";
import { Node } from "../../../lib/mod.ts";
import { assertNothingShared } from "../../support/careless_caller.ts";
import { memoryStreams } from "../../support/memory_streams.ts";
import { replaced } from "../../support/replaced.ts";

const SUMMARY =
  "stopped at the end of the input: 0 RPCs: 0 answered, 0 reaped, 0 cancelled; 0 invalid lines";

async function runWith(options: RunOptions) {
  const log = memoryStreams("");
  using _stderr = replaced(stderr, log.streams.output);
  const { log: consoleLog } = console;
  const setUp = () => assertStrictEquals(console.log, consoleLog); // stdout is not in use
  const code = await run(setUp, {
    ...memoryStreams("").streams,
    args: [],
    ...options,
  });
  return [code, ...log.output().trimEnd().split("\n")];
}

Deno.test("run: the log has the program's name, its version and a summary", async () => {
  assertEquals(await runWith({}), [
    0,
    "maelstrom-node - info: waiting for init",
    `maelstrom-node - info: ${SUMMARY}`,
  ]);
  assertEquals(
    (await runWith({ name: "app", version: "2" }))[1],
    "app - info: version 2, waiting for init",
  );
});

Deno.test("run: a help that can't be written gives the exit code 1", async () => {
  const output = { write: () => Promise.reject(new Error("closed")) };
  assertEquals(await runWith({ name: "app", args: ["-h"], output }), [
    1,
    "app: stdout can't be written to: closed",
  ]);
});

/** Shuts down with three unwritten bytes, of which the reader takes some, one at a time. */
async function shutDown(readBytes: number) {
  const events: unknown[] = [];
  const never = new Promise(() => {});
  const outbox = {
    unwrittenBytes: 3,
    writeCount: 0,
    whenFailed: never,
    flush() {
      if (this.writeCount === readBytes) return;
      this.writeCount++;
      this.unwrittenBytes--;
    },
  };
  const shutdown = new Shutdown({
    outbox,
    inbox: { stop() {} },
    node: {
      close() {},
      stats: () => ({ ...new Node().stats(), dropped_replies: 1 }),
    },
    runtime: {
      onSignals: () => ({
        received: never,
        stop: () => events.push("signals off"),
      }),
      eventLoop: { setTimer: () => () => {} },
    },
    log: (_level: string, text: string) => events.push(text),
  } as never);
  events.push(await shutdown.runAfter(Promise.resolve()));
  return events;
}

Deno.test("shutdown: it waits for a slow reader, but not for a stalled one", async () => {
  assertEquals(await shutDown(3), [
    "signals off",
    `${SUMMARY}; overdue replies dropped: 1`,
    0,
  ]);
  assertEquals(await shutDown(1), [
    "signals off",
    "stdout can't be written to: nobody read it for 5000 ms, and 2 bytes are lost",
    1,
  ]);
});

Deno.test("run and serve use the options as they were at the call", async () => {
  const init = { type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1"] };
  const line = JSON.stringify({ src: "c1", dest: "n1", body: init });
  const [version, reply] = await assertNothingShared(async (caller) => {
    const program = memoryStreams("");
    const runOptions = {
      ...program.streams,
      version: "2",
      args: ["--version"],
    };
    const workloads = { a: { does: "", load: () => () => {} } };
    const served = memoryStreams(`${line}\n`);
    const serveOptions: ServeOptions = { ...served.streams, log: () => {} };
    const codes = [run(workloads, runOptions), serve(new Node(), serveOptions)];
    caller.holds([runOptions.args, workloads]);
    caller.movesOn();
    runOptions.version = "3";
    serveOptions.maxLineBytes = 1;
    await Promise.all(codes);
    return [program.output(), served.output()];
  });
  assertEquals(version, "maelstrom-node 2\n");
  assertEquals(JSON.parse(reply!).body.type, "init_ok");
});

Deno.test("run warns of an async set-up function, and logs its rejection", async () => {
  const log = memoryStreams("");
  using _stderr = replaced(stderr, log.streams.output);
  const setUp = () => Promise.reject(new Error("no config"));
  assertEquals(await run(setUp, { ...memoryStreams("").streams, args: [] }), 0);
  assertStringIncludes(log.output(), "mistake: 'setUp' returned a promise");
  assertStringIncludes(log.output(), "no config");
});
