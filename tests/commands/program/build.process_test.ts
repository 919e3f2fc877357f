/** Builds and the commands that start programs, with a made-up compiler. */
import { match } from "node:assert/strict";
import { existsSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { assertEquals, assertRejects } from "@std/assert";
import {
  build,
  createBuilder,
  unlessInterrupted,
} from "../../../lib/commands/program/build.ts";
import {
  mayBeUnloadable,
  withdrawIfUnloadable,
} from "../../../lib/commands/challenges/substitute.ts";
import {
  resolveProgram,
  resolveSourceOrProgram,
} from "../../../lib/commands/program/program.ts";
import { createPreparer } from "../../../lib/commands/table/prepare_rows.ts";
import type { Row } from "../../../lib/commands/table/row.ts";
import type {
  BuildOrder,
  Source,
} from "../../../lib/tools/languages/runtime.ts";
import {
  ProgramError,
  UnbuiltProgram,
  UnreadyProgram,
} from "../../../lib/tools/languages/shared/program_errors.ts";
import {
  BuildFailure,
  InterruptedBuild,
} from "../../../lib/tools/languages/shared/toolchain.ts";
import {
  NOT_RUN,
  runOf,
} from "../../../lib/tools/report/terminal/command_result.ts";
import { UsageError } from "../../../lib/util/command_line.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";
import { resultWith } from "../../support/results.ts";
import { readArguments } from "../../support/test_command.ts";
import { posixTest, withVariables } from "../../support/languages/fakes.ts";
import { inFolder } from "../../support/commands/folder.ts";
import { refusal } from "../helpers.ts";

const cache = temporaryFolder();

/** Returns a source whose compiler records its orders, and may throw. */
function fakeSource(error?: Error) {
  const orders: string[] = [];
  const compiler = {
    files: /x/,
    main: /x/,
    manifests: [],
    build({ target, output, isProbed }: BuildOrder) {
      orders.push(isProbed ? `${target}, probed` : target);
      if (error) return Promise.reject(error);
      writeFileSync(output, target);
      return Promise.resolve("cc");
    },
  };
  const source: Source = {
    compiler,
    typed: "src",
    folder: ".",
    file: undefined,
  };
  return { source, orders };
}

const withCache = () => withVariables({ XDG_CACHE_HOME: cache });

test("build: each purpose has its target, and is built once for all challenges", async () => {
  using _ = withCache();
  const { source, orders } = fakeSource();
  const notes: string[] = [];
  const buildOnce = createBuilder((line) => notes.push(line));
  for (
    const purpose of [
      "real-time",
      "virtual-time",
      "search",
      "real-time-search",
      "debugger",
      "lines",
      "search",
    ] as const
  ) {
    await buildOnce(source, purpose);
  }
  const path = await buildOnce(source, "real-time", { isProbed: true });
  assertEquals(orders, [
    "plain",
    "plain",
    "race",
    "race",
    "debug",
    "observed",
    "plain, probed",
  ]);
  assertEquals(
    [readFileSync(path, "utf8"), notes[0]],
    ["plain", "Built src with cc."],
  );
});

test("build: errors of the compiler and of the disk become advice, and others stay as they are", async () => {
  using _ = withCache();
  const failing = (error: Error) => () =>
    build(fakeSource(error).source, "real-time", () => {});
  const unbuilt = await assertRejects(
    failing(new BuildFailure("cc", "line 1")),
    UnbuiltProgram,
    "src can't be built with cc",
  );
  assertEquals(unbuilt.output, "line 1");
  assertEquals(
    await refusal(
      failing(Object.assign(new Error("read-only"), { code: "EROFS" })),
    ),
    "the build of src can't be stored: read-only. Set XDG_CACHE_HOME to a folder that you can write to",
  );
  await assertRejects(failing(new TypeError("a bug")), TypeError);
});

test("build: only an interrupted build turns into an exit code", async () => {
  assertEquals(
    await unlessInterrupted(Promise.reject(new InterruptedBuild()), 130),
    130,
  );
  await assertRejects(
    () => unlessInterrupted(Promise.reject(new RangeError()), 130),
    RangeError,
  );
});

test("program: the folders of imports become absolute, and other variables stay", () => {
  const env = {
    PYTHONPATH: ["a", "b"].join(delimiter),
    NODE_PATH: "c",
    CLASSPATH: "d",
    OTHER: "e",
  };
  assertEquals(resolveProgram(Deno.execPath(), [], env).env, {
    PYTHONPATH: [resolve("a"), resolve("b")].join(delimiter),
    NODE_PATH: resolve("c"),
    CLASSPATH: resolve("d"),
    OTHER: "e",
  });
  assertEquals(resolveProgram(Deno.execPath(), [], { PYTHONPATH: "" }).env, {
    PYTHONPATH: "",
  });
  assertEquals("env" in resolveProgram(Deno.execPath(), []), false);
});

test("program: an empty name is refused, and a shell command gets advice", async () => {
  match(await refusal(() => resolveSourceOrProgram("", [])), /^--bin is empty/);
  using _ = withVariables({ PATH: dirname(Deno.execPath()) });
  const advice = async (bin: string) =>
    (await refusal(() => resolveProgram(bin, []))).split(". To test")[1];
  assertEquals(
    await advice("deno  ./node.ts"),
    " a script, name it instead of deno: --bin ./node.ts",
  );
  assertEquals(
    await advice("deno"),
    " a script, name it instead of deno: --bin ./SCRIPT",
  );
  assertEquals(
    [await advice("deno run node.ts"), await advice("missing node.ts")],
    [undefined, undefined],
  );
});

test("program: a script gets its interpreter, and the warning says what Maelstrom lacks", () =>
  inFolder({ "deno.json": "{}", "node.ts": "" }, (folder) => {
    const bin = join(folder, "node.ts");
    const warnings = (...flags: string[]) => {
      const command = readArguments([...flags, "--bin", bin]);
      return command === "help" ? [] : command.warnings;
    };
    assertEquals(resolveProgram(bin, ["x"]).args.slice(-2), [
      realpathSync(bin),
      "x",
    ]);
    match(
      warnings("1")[0]!,
      /^starting .*node.ts with deno\. Maelstrom needs more: \S/,
    );
    assertEquals(warnings("-w", "callbacks"), [`starting ${bin} with deno`]);
    assertEquals(warnings("--samples", "x"), [`starting ${bin} with deno`]);
  }));

test("rows: a program that can't start ends its own row, unless all rows share it", async () => {
  const errors: Record<string, Error> = {
    unbuilt: new UnbuiltProgram("no build", "a\nb"),
    missing: new ProgramError("no file"),
    unready: new UnreadyProgram("x", "npm", "npm install"),
    usage: new UsageError("a flag"),
  };
  const prepare = (bin: string, ...rows: Row[]) =>
    createPreparer(
      { prepare: ({ challenge }) => Promise.reject(errors[challenge!]) },
      ({ program }) => ({ challenge: program }) as never,
      bin,
      {} as never,
    )(rows);
  const rows: Row[] = ["unbuilt", "missing", "unready", "unready"].map((
    program,
    id,
  ) => ({ id: `${id}`, program }));
  rows.push(
    { id: "guess", program: "missing", isGuess: true },
    { id: "ended", program: "usage", result: NOT_RUN },
  );
  await prepare("unbuilt", ...rows);
  assertEquals(
    rows.map((
      { untestedReason, lacks, result },
    ) => [
      untestedReason,
      lacks,
      result!.ending.grade,
      result!.summary,
      ...result!.lines,
    ]),
    [
      [
        "not-started",
        undefined,
        "failed",
        "doesn't build",
        "no build",
        "a",
        "b",
      ],
      ["not-started", "program", "failed", "can't start", "no file"],
      [
        "not-started",
        undefined,
        "unknown",
        "needs npm",
        "Run this:\n  npm install",
      ],
      [
        "not-started",
        undefined,
        "unknown",
        "needs the same as 2",
        "Run this:\n  npm install",
      ],
      ["no-program", undefined, "unknown", "no program"],
      [undefined, undefined, "interrupted", "no verdict: interrupted"],
    ],
  );
  assertEquals(
    await refusal(() => prepare("missing", { id: "1", program: "missing" })),
    "no file",
  );
  assertEquals(
    await refusal(() =>
      prepare("missing", { id: "1", program: "missing", saved: {} })
    ),
    "accepted",
  );
  assertEquals(
    await refusal(() => prepare(".", { id: "1", program: "usage" })),
    "a flag",
  );
});

test("substitute: a crash gets no verdict only if the runner can't even load the program", async () => {
  const substitute = { used: "deno", wanted: "bun", step: "Install\nbun" };
  const crashed = resultWith("failed", {
    nodeError: { text: "boom", isCrash: true },
  });
  const taskWith = (code: string, more = {}) =>
    ({
      test: { bin: Deno.execPath(), args: ["eval", code], substitute, ...more },
    }) as never;
  const { ending, lines } = await withdrawIfUnloadable(
    crashed,
    taskWith("console.error('a\\nb\\n'); Deno.exit(1)"),
  );
  assertEquals(
    [ending.grade, lines],
    ["unknown", [
      "no verdict: Gyre used deno in place of bun, and deno can't load the program:",
      "  a",
      "  b",
      "Install",
      "bun",
    ]],
  );
  assertEquals(
    await withdrawIfUnloadable(crashed, taskWith("console.error('a')")),
    crashed,
  );
  assertEquals(
    [
      mayBeUnloadable(crashed, taskWith("")),
      mayBeUnloadable(crashed, taskWith("", { staleBuild: {} })),
      mayBeUnloadable(crashed, taskWith("", { substitute: undefined })),
      mayBeUnloadable(resultWith("failed"), taskWith("")),
    ],
    [true, false, false, false],
  );
});

posixTest(
  "substitute: the program is loaded like a node, and eight lines of its error are quoted",
  async () => {
    const substitute = { used: "sh", wanted: "bun", step: "Install bun" };
    const script =
      'echo "$A $NO_COLOR $OWN" >&2; pwd -P >&2; cd "$TMPDIR"; pwd -P >&2; seq 4 9 >&2; exit 1';
    const env = { A: "1", NO_COLOR: "" };
    const test = { bin: "/bin/sh", args: ["-c", script], env, substitute };
    using _ = withVariables({ OWN: "own" });
    const result = await withdrawIfUnloadable(
      resultWith("failed", { nodeError: { text: "boom", isCrash: true } }),
      { test } as never,
    );
    const [variables, cwd = "", temporary, ...rest] = result.lines.slice(1)
      .map((line) => String(line).trim());
    assertEquals(
      [variables, temporary, rest],
      ["1 1 own", cwd, [..."45678", "Install bun"]],
    );
    assertEquals(existsSync(cwd), false);
    assertEquals(runOf(result)?.json, { verdict: "unknown", passed: false });
  },
);
