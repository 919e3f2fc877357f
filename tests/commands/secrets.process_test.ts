/** The values of `--env` in the runs that the commands store. */
import { readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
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

/** Returns the permissions of each file that has the mark, by the file's name. */
function markedFiles(folder: string): Record<string, number> {
  const files = pathsIn(folder).map((path) => join(folder, path))
    .filter((path) => statSync(path).isFile());
  const marked = files.filter((path) => {
    const text = readFileSync(path, "utf8");
    return (text + recordingIn(text)).includes(MARK);
  });
  return Object.fromEntries(
    marked.map((path) => [basename(path), statSync(path).mode & 0o777]),
  );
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
  "a value of --env is only in a private env.json, which a replay uses and no response shows",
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
          assertEquals(markedFiles(folder), { "env.json": 0o600 });
          assertNotServed(folder);
        }
        assertEquals(await replayedVariables(failed), { A, B });
      }),
      {
        numRuns: byForm(2, 20),
        examples: [[MARK, `'${MARK}' "é"`, `${MARK}2`]],
      },
    ),
);

posixTest(
  "the files in which a node has repeated a value stay exact, but are private and served without it",
  async () => {
    const value = `${MARK} "é" ${MARK}`;
    const folder = await storeTest(
      ["--env", `A=${value}`],
      ({ options }) => () => {
        options.onLog?.(`my key is ${value}`);
        return { echo: value };
      },
    );
    assertEquals(markedFiles(folder), {
      "env.json": 0o600,
      "history.jsonl": 0o600,
      "messages.jsonl": 0o600,
      "results.json": 0o600,
    });
    assertNotServed(folder);
  },
);

posixTest(
  "a stored run with a secret is as open as any other run",
  async () => {
    const modes = (folder: string) =>
      ["", "results.json", "index.html"]
        .map((name) => statSync(join(latestRun(folder), name)).mode);
    const usual = modes(await storeTest([], ECHO));
    // The value is also a word of the report's styles.
    const flags = ["--env", "A=center"];
    assertEquals(modes(await storeTest(flags, ECHO)), usual);
    assertEquals(modes(await storeLeaks(flags)), usual);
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
