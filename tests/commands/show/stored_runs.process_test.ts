/** `gyre show` and `gyre replay` in this process, with a made-up stdout and replay. */
import { match } from "node:assert/strict";
import { EventEmitter } from "node:events";
import { join } from "node:path";
import process from "node:process";
import { PassThrough } from "node:stream";
import { assertEquals } from "@std/assert";
import { REPLAY } from "../../../lib/commands/replay/flags.ts";
import { main as replay } from "../../../lib/commands/replay/main.ts";
import { prepareProgram } from "../../../lib/commands/replay/program.ts";
import { Session } from "../../../lib/commands/replay/session.ts";
import { main as show } from "../../../lib/commands/show/main.ts";
import { BatchedOutput } from "../../../lib/commands/show/output.ts";
import { ReplayView } from "../../../lib/tools/debugging/replay_view.ts";
import type { BuildOrder } from "../../../lib/tools/languages/runtime.ts";
import { sourceAt } from "../../../lib/tools/languages/source.ts";
import { REPEAT_FILE } from "../../../lib/tools/report/store/messages_file.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { sanitizeForTerminal } from "../../../lib/tools/util/sanitize_for_terminal.ts";
import { quoted } from "../../../lib/tools/util/shell.ts";
import { replaced } from "../../support/replaced.ts";
import { read, scriptOf } from "../../support/debugging/events.ts";
import { message, RUN, storeOf } from "../../support/debugging/runs.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../support/languages/fakes.ts";
import { fakeSignals, WASM } from "../fake_computer.ts";
import { GO } from "../../support/commands/folder.ts";
import { captureConsole, refusal, words } from "../helpers.ts";

/** Sends stdout to the console. Each write ends with `error`, if there is one. */
function fakeStdout(error?: object) {
  const stdout = Object.assign(new EventEmitter(), {
    write(text: string, done = (_?: object) => {}) {
      if (!error) console.log(text.replace(/\n$/, ""));
      done(error);
    },
  });
  const env = { ...process.env, NO_COLOR: "1", FORCE_COLOR: "" };
  return { stdout, ...replaced<object>(process, { stdout, env }) };
}

/** Runs a command, in whose arguments and output RUN stands for the stored run. */
async function output(
  main: (args: string[]) => Promise<number>,
  line: string,
  files: Record<string, string>,
  error?: object,
) {
  const run = join(folderWith(files), RUN);
  using _ = fakeStdout(error);
  using printed = captureConsole();
  const code = await main(words(line).map((word) => word.replace("RUN", run)));
  const repeat = quoted(join(run, REPEAT_FILE));
  const lines = printed.lines.map((line) => line.replace(repeat, "REPEAT"));
  return [...lines, code];
}

const PING = message(1000, "n0", "n1", { type: "ping" }, { arrived: [2000] });
const PING_LINE = "  1.000 s  n0 sent ping to n1, arrived at 2.000 s";

posixTest(
  "show: it says what a long run has left out, and names a repeat with lines",
  async () => {
    const logs = "The logs are in node-logs/.";
    const echo = "1 log line in which a node only repeats a message";
    const cases = [
      [[2, 0, 0], "the last 2 messages."],
      [[0, 1, 0], `the last 1 log line. ${logs}`],
      [[0, 1, 1], `the last 1 log line and ${echo}. ${logs}`],
    ] as const;
    for (const [[messages, logs, echoes], text] of cases) {
      const files = storeOf([PING], { leftOut: { messages, logs, echoes } });
      assertEquals(await output(show, "RUN", files), [
        PING_LINE,
        `! Left out: ${text}`,
        0,
      ]);
    }
    const files = { ...storeOf([PING]), [`${RUN}/${REPEAT_FILE}`]: "" };
    assertEquals(await output(show, "RUN", files), [
      PING_LINE,
      "! The lines that sent the messages are known for another run, which failed in the same way. To show that one, name REPEAT",
      0,
    ]);
  },
);

posixTest(
  "show: wrong arguments are refused, and a stored table is printed as it is",
  async () => {
    const table = "20261201T000000.000Z.txt";
    const files = { ...storeOf([PING]), [`${RUN}/${table}`]: "a table\n" };
    const refused = {
      "RUN -- b": "name only one run",
      "n12": "did you mean --node n12?",
      "n1x": "n1x does not exist",
      "xn1": "xn1 does not exist",
      "RUN --from 2 --to 1": "--from must not be later than --to",
      [`RUN/${table} --json`]: "a stored table takes no options",
    };
    for (const [line, text] of Object.entries(refused)) {
      assertEquals(await output(show, line, files), [
        `! gyre show: ${text} (try --help)`,
        2,
      ]);
    }
    assertEquals(await output(show, `RUN/${table}`, files), ["a table", 0]);
    for (const id of ["c1", "lin-kv"]) {
      assertEquals(await output(show, `RUN --node ${id}`, files), [
        "! gyre show: nothing in this run matches",
        1,
      ]);
    }
  },
);

posixTest(
  "show: JSON has the events that last into the range, with their senders' stacks",
  async () => {
    const stack = [{ file: "a.py", line: 3 }];
    const pause = { t: 0, e: "fault", kind: "pause", node: "n1" };
    const files = storeOf([
      { ...pause, until: 500 },
      pause,
      { ...PING, stack: 0 },
      { ...PING, stack: 9, arrived: [] },
      { t: 1200, e: "log", node: "n0", text: "a", stack: 0 },
    ], { stacks: [stack] });
    const shown = async (flags: string) =>
      (await output(show, `RUN --json ${flags}`, files)).slice(0, -1)
        .map((line) => JSON.parse(String(line)))
        .map(({ e, sentBy }) => sentBy ?? e);
    assertEquals(await shown(""), ["fault", "fault", stack, "send", "log"]);
    assertEquals(await shown("--from 1.5 --to 1.5"), ["fault", stack]);
    assertEquals(await shown("--from=-0.5 --to 0.9"), ["fault", "fault"]);
  },
);

posixTest(
  "show: a reader that has gone is no error, but a full disk is",
  async () => {
    const failWith = (code: string) =>
      output(show, "RUN", storeOf([PING]), { code, message: "no space" });
    assertEquals([await failWith("EPIPE"), await failWith("EOF")], [[0], [0]]);
    assertEquals(await failWith("ENOSPC"), [
      "! gyre show: the output can't be written: no space",
      2,
    ]);
  },
);

posixTest(
  "replay: it needs a node of the run with input, and warns if the run is cut",
  async () => {
    using _ = replaced(Session.prototype, { run: () => Promise.resolve(7) });
    const run = (node: string, messages: number) =>
      output(
        (args) => replay([...args, "--bin", Deno.execPath()]),
        `${node} RUN`,
        storeOf([message(0, "c0", "n1", { type: "init", msg_id: 1 })], {
          leftOut: { messages, logs: 0, echoes: 0 },
        }),
      );
    assertEquals(await run("n1", 0), [7]);
    assertEquals(await run("n1", 1), [
      "! Only the start of this long run is stored.",
      7,
    ]);
    assertEquals(await run("n0", 0), [
      "! gyre replay: n0 got no input in this run (try --help)",
      2,
    ]);
    assertEquals(String(await run("n7", 0)).includes("no node 'n7'"), true);
  },
);

posixTest(
  "replay: source is built for a debugger only with --wait, and WebAssembly is refused",
  async () => {
    const folder = folderWith({ "go.mod": "", "main.go": GO, "a.wasm": WASM });
    using _cache = withVariables({ XDG_CACHE_HOME: folderWith() });
    using _compiler = replaced(sourceAt(folder)!.compiler, {
      build: ({ target, output }: BuildOrder) =>
        Deno.writeTextFile(output, target).then(() => "go"),
    });
    using _printed = captureConsole();
    const prepare = (bin: string, ...args: string[]) =>
      prepareProgram(
        {
          isOwn: true,
          program: { bin, args: ["a"], env: { A: "1" } },
        } as never,
        parseWithoutHelp(REPLAY, args),
      );
    for (const [flags, target] of [["", "plain"], ["--wait", "debug"]]) {
      const { bin, ...rest } = await prepare(folder, ...words(flags!));
      assertEquals(
        [Deno.readTextFileSync(bin), rest],
        [target, {
          args: ["a"],
          env: { A: "1" },
        }],
      );
    }
    assertEquals(
      await refusal(() => prepare(join(folder, "a.wasm"))),
      "WebAssembly is no ordinary process: name the source, or a native build",
    );
  },
);

interface Course {
  symptom?: string;
  isUnanswered?: boolean;
  /** The node exits during the sleep of this length. */
  exitsInMs?: number;
  isSame?: boolean;
  cancel?: "Ctrl-C" | "closed pipe";
}

/** Returns all that a session does, and then its exit code. */
async function session(flags: string, course: Course = {}) {
  using printed = captureConsole();
  using pipe = fakeStdout();
  using interrupts = fakeSignals();
  const stdin = new PassThrough();
  stdin.write("\n\n");
  using _stdin = replaced<object>(process, { stdin });
  using _view = replaced(ReplayView.prototype, {
    conclude(_, options) {
      if (options?.wasWatched) console.log("watched");
      return course.isSame ?? true;
    },
  });
  const symptom = course.symptom && { kind: course.symptom };
  const script = scriptOf(read(0), { symptom } as never);
  const state = { isOver: false, isCancelled: false };
  const { values } = parseWithoutHelp(REPLAY, words(flags));
  const code = await new Session(
    "n0",
    script,
    { bin: "a b", args: ["c"] },
    values,
    {
      createReplay: (_script, _program, view, waits) =>
        Object.assign(state, {
          cancel: () => void (state.isCancelled = true),
          async run() {
            console.log(`timeout ${waits.timeoutMs}`);
            await waits.started(42);
            if (course.isUnanswered) {
              const [message] = read(0);
              // The line that the view prints for the request doesn't matter here.
              using _silence = captureConsole();
              view.gave({ message, atMs: 0, request: undefined });
            }
            if (course.cancel === "Ctrl-C") interrupts.signals.emit("SIGINT");
            if (course.cancel === "closed pipe") pipe.stdout.emit("error");
            await waits.finished();
            return state;
          },
        }),
      sleep(ms) {
        state.isOver ||= ms === course.exitsInMs;
        return Promise.resolve(console.log(`sleep ${ms}`));
      },
    },
  ).run();
  assertEquals(interrupts.signals.listenerCount("SIGINT"), 0);
  return [...printed.lines, code];
}

const STARTED = "Started n0: 'a b' c";

posixTest(
  "replay: with --wait, it prompts twice, and has no timeout unless the user gives one",
  async () => {
    const rest = [
      STARTED,
      "Its process id is 42. Attach a debugger, then press Enter.",
      "n0 has got all its input. Press Enter to end it.",
      0,
    ];
    assertEquals(await session("--wait"), ["timeout Infinity", ...rest]);
    assertEquals(await session("--wait --timeout 0.5"), [
      "timeout 500",
      ...rest,
    ]);
  },
);

posixTest(
  "replay: after the last input, it waits for a crash, a missing reply, or a late symptom",
  async () => {
    const watching = [
      "sleep 100",
      "n0 has got all its input. Watching it for 6 s …",
      "sleep 6000",
    ];
    const cases: [Course, unknown[]][] = [
      [{}, ["sleep 100", 0]],
      [{ isSame: false }, ["sleep 100", 1]],
      [{ isUnanswered: true }, ["sleep 1000", 0]],
      [{ cancel: "Ctrl-C" }, ["sleep 100", 130]],
      [{ cancel: "closed pipe" }, ["sleep 100", 130]],
      [{ symptom: "crash" }, [...watching, "watched", 0]],
      [{ symptom: "crash", exitsInMs: 6000 }, [...watching, 0]],
      [{ symptom: "crash", exitsInMs: 100 }, ["sleep 100", 0]],
    ];
    for (const [course, end] of cases) {
      assertEquals(await session("", course), [
        "timeout undefined",
        STARTED,
        ...end,
      ]);
    }
  },
);

posixTest(
  "show: JSON stays on one line, and a printed time finds its event",
  async () => {
    const log = { t: 1001, e: "log", node: "n0", text: "a" };
    const [[name, text]] = Object.entries(storeOf([log])) as [[string, string]];
    const files = { [name]: text.replace('"text":', '"text":\t\r') };
    // In floating point, 1.001 * 1000 is less than 1001.
    assertEquals(await output(show, "RUN --json --to 1.001", files), [
      JSON.stringify(log).replace('"text":', '"text":  '),
      0,
    ]);
  },
);

posixTest("show: it stops reading a run after the range", async () => {
  const late = { t: 5000, e: "log", node: "n0", text: "x".repeat(10_000) };
  const files = storeOf([PING, ...Array(300).fill(late), { e: "damaged" }]);
  const codeOf = async (line: string, error?: object) =>
    (await output(show, line, files, error)).at(-1);
  assertEquals(await codeOf("RUN --json --to 1"), 0);
  assertEquals(await codeOf("RUN --json", { code: "EPIPE" }), 0);
  assertEquals(await codeOf("RUN --json --node n1"), 2);
});

posixTest(
  "show: its output has no control characters, and ends at the first error of stdout",
  async () => {
    using pipe = fakeStdout();
    using printed = captureConsole();
    const batches = new BatchedOutput();
    assertEquals(await batches.flush(), true);
    batches.add("\x1b[2J");
    assertEquals(await batches.flush(), true);
    const first = new Error("first");
    for (const error of [first, new Error("second")]) {
      pipe.stdout.emit("error", error);
    }
    batches.add("too late");
    assertEquals([await batches.flush(), batches.error], [false, first]);
    assertEquals(printed.lines, [sanitizeForTerminal("\x1b[2J")]);
  },
);

posixTest("show and replay first say which run they read", async () => {
  using _ = replaced(Session.prototype, { run: () => Promise.resolve(0) });
  const results = {
    text: [],
    figures: { messagesPerOperation: 1 },
    limits: [],
  };
  const files = {
    ...storeOf([message(0, "c0", "n1", { type: "init", msg_id: 1 })]),
    [`${RUN}/results.json`]: JSON.stringify({ ...results, command: "COMMAND" }),
  };
  const replayN1 = (args: string[]) =>
    replay(["n1", ...args, "--bin", Deno.execPath()]);
  for (const main of [show, replayN1]) {
    const [first] = await output(main, "RUN", files);
    match(String(first), /^! The run .* did not pass: COMMAND$/);
  }
});
