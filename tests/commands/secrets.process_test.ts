/** The values of `--env` in the runs that the commands store. */
import {
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { LEAKS } from "../../lib/commands/leaks/flags.ts";
import { prepareExperiment } from "../../lib/commands/leaks/prepare.ts";
import { runExperiment } from "../../lib/commands/leaks/run.ts";
import { REPLAY } from "../../lib/commands/replay/flags.ts";
import { prepareProgram } from "../../lib/commands/replay/program.ts";
import { singleRequest } from "../../lib/commands/challenges/arguments.ts";
import { TEST } from "../../lib/commands/test_options/flags.ts";
import { prepareTest } from "../../lib/commands/test/prepare.ts";
import { runTest } from "../../lib/commands/test/run.ts";
import { openRun } from "../../lib/tools/debugging/stored_run.ts";
import { parseWithoutHelp } from "../../lib/util/command_line.ts";
import fc from "../support/fast_check.ts";
import { byForm } from "../support/form.ts";
import { posixTest } from "../support/languages/fakes.ts";
import { latestRun } from "../support/latest_run.ts";
import { MARK, VALUES } from "../support/report/secret_values.ts";
import {
  everyResponse,
  pathsIn,
  recordingIn,
} from "../support/report/served.ts";
import type { FakeProgram } from "../support/runner/fake_machine.ts";
import { ECHO, fakeComputer } from "./fake_computer.ts";
import { fakeWorkshop, quietContext, refusal, words } from "./helpers.ts";

const BIN = Deno.execPath();
const WRONG: FakeProgram = () => () => ({ echo: "wrong" });

async function storeTest(flags: string[], program: FakeProgram) {
  using computer = fakeComputer(program);
  const args = [...words("1 --time-limit 1 --seed 3 --bin"), BIN, ...flags];
  const request = singleRequest(parseWithoutHelp(TEST, args), args);
  const { options } = await prepareTest(request, fakeWorkshop().workshop);
  await runTest(options, quietContext({ tellsStory: () => false }));
  return computer.folder;
}

async function storeLeaks(flags: string[]) {
  using computer = fakeComputer();
  const args = ["1", "--bin", BIN, ...flags];
  const request = singleRequest(parseWithoutHelp(LEAKS, args), args);
  const { options } = await prepareExperiment(request, fakeWorkshop().workshop);
  const verdict = { verdict: "unknown", reason: "out-of-time" } as const;
  const find = () => Promise.resolve({ verdict, samples: [], log: [] });
  await runExperiment(options, quietContext(), find);
  return computer.folder;
}

/** Returns the names of the files that have the mark. */
function markedFiles(folder: string): string[] {
  const files = pathsIn(folder).map((path) => join(folder, path))
    .filter((path) => statSync(path).isFile());
  const marked = files.filter((path) => {
    const text = readFileSync(path, "utf8");
    return (text + recordingIn(text)).includes(MARK);
  });
  return [...new Set(marked.map((path) => basename(path)))].sort();
}

function assertNotServed(folder: string): void {
  for (const [url, body] of everyResponse(join(folder, "store"))) {
    assert(!body.includes(MARK), url);
  }
}

async function replayedVariables(folder: string) {
  const run = { ...await openRun(latestRun(folder)), isOwn: true };
  return (await prepareProgram(run, parseWithoutHelp(REPLAY, []))).env;
}

posixTest(
  "a value of --env is only in env.json, which a replay uses and no response shows",
  () =>
    fc.assert(
      fc.property(VALUES, VALUES, VALUES, async (A, B, overridden) => {
        const flags = [
          "--env",
          `A=${overridden}`,
          "--env",
          `A=${A}`,
          `--env=B=${B}`,
        ];
        const failed = await storeTest(flags, WRONG);
        const others = [await storeTest(flags, ECHO), await storeLeaks(flags)];
        for (const folder of [failed, ...others]) {
          assertEquals(markedFiles(folder), ["env.json"]);
          assertNotServed(folder);
        }
        assertEquals(await replayedVariables(failed), { A, B });
      }),
      {
        numRuns: byForm(1, 20),
        examples: [[MARK, `'${MARK}' "é"`, `${MARK}2`]],
      },
    ),
);

posixTest(
  "the files in which a node has repeated a value stay exact, but are served without it",
  async () => {
    const value = `${MARK} "é" ${MARK}`;
    const folder = await storeTest(
      ["--env", `A=${value}`],
      ({ options }) => () => {
        options.onLog?.(`my key is ${value}`);
        return { echo: value };
      },
    );
    assertEquals(markedFiles(folder), [
      "env.json",
      "history.jsonl",
      "messages.jsonl",
      "results.json",
    ]);
    assertNotServed(folder);
  },
);

posixTest(
  "only the owner can read a run that has variables, whatever its files contain",
  async () => {
    const modeOf = (folder: string, name = "") =>
      statSync(join(latestRun(folder), name)).mode & 0o777;
    const flags = ["--env", "DEBUG=1"];
    for (
      const folder of [await storeTest(flags, ECHO), await storeLeaks(flags)]
    ) {
      const files = readdirSync(latestRun(folder), { recursive: true })
        .map(String)
        .filter((name) => statSync(join(latestRun(folder), name)).isFile());
      const modes = new Set(files.map((name) => modeOf(folder, name)));
      assertEquals([modeOf(folder), ...modes], [0o700, 0o600]);
    }
    const plain = await storeTest([], ECHO);
    assertEquals(modeOf(plain), modeOf(plain, "node-logs"));
    assertEquals(modeOf(plain, "index.html"), modeOf(plain) & 0o666);
    assert(!existsSync(join(latestRun(plain), "env.json")));
  },
);

posixTest(
  "a value that is also a number or a word of the run changes none of its data",
  async () => {
    const data = (folder: string) => {
      const read = (name: string) =>
        readFileSync(join(latestRun(folder), name), "utf8");
      const { verdict, findings, figures } = JSON.parse(read("results.json"));
      const events = read("messages.jsonl").split("\n").slice(1);
      return [verdict, findings, figures, events, read("history.jsonl")];
    };
    const flags = words("--env DEBUG=1 --env TYPE=echo_ok --env ON=invalid");
    assertEquals(
      data(await storeTest(flags, WRONG)),
      data(await storeTest([], WRONG)),
    );
  },
);

posixTest(
  "a replay without the values says which variables to export",
  async () => {
    const folder = await storeTest(words("--env A=1 --env B=2 -- -v"), WRONG);
    const file = join(latestRun(folder), "env.json");
    const cases: [damage: () => void, names: string][] = [
      [() => writeFileSync(file, '{"A":"1"}'), "B"],
      [() => writeFileSync(file, '{"A":"1","B":2}'), "A and B"],
      [() => writeFileSync(file, "{"), "A and B"],
      [() => rmSync(file), "A and B"],
    ];
    for (const [damage, names] of cases) {
      damage();
      const message = await refusal(() => replayedVariables(folder));
      assertStringIncludes(message, file);
      assertStringIncludes(
        message,
        `export ${names} in your shell, and add --bin ${BIN} -- -v`,
      );
    }
  },
);
