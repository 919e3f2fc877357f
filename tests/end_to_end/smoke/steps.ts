/** The steps of a learner, on any system. They need Go, Python and Node.js. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { sep } from "node:path";
import { isWindows } from "../../../lib/tools/system/system.ts";
import { quoted } from "../../../lib/tools/util/shell.ts";
import { seed } from "../../support/form.ts";
import { type Host, Learner, shells } from "./learner.ts";

const NODES = { Go: "node.go", Python: "node.py", JavaScript: "node.mjs" };
const WRAPPER = isWindows ? "wrapper.cmd" : "wrapper.sh";
const SHORT = `--time-limit 1 --rate 20 --seed ${seed}`;

/** Registers the tests for Gyre on one runtime. They depend on the first one. */
export function smokeTest(host: Host): void {
  const learner = new Learner(host);
  const test = (name: string, steps: (learner: Learner) => Promise<void>) =>
    Deno.test(`Gyre on ${host}: ${name}`, () => steps(learner));

  test("it installs", install);
  for (const [language, file] of Object.entries(NODES)) {
    test(`test and sim tell a correct node in ${language} from one that crashes`, (learner) =>
      testAndSim(learner, file));
  }
  test("a wrong reply gets its line in Python and JavaScript", wrongReply);
  test("a printed command repeats a failure in each shell", repeat);
  test(
    "leaks names the line in each language, and passes correct nodes",
    leaks,
  );
  test("test all runs a repository", repository);
  test(
    "the node of a new project passes the command in its README, and a wrong reply gets its line",
    project,
  );
  test("a node behind a wrapper ends with the test", (learner) =>
    linger(learner, false));
  test("a node behind a wrapper ends when Gyre is killed", (learner) =>
    linger(learner, true));
  test("no process is left", async (learner) => {
    assertEquals(await learner.processes(), []);
    learner.remove();
  });
}

async function install(learner: Learner): Promise<void> {
  await learner.install();
  const help = await learner.expect(0, `${learner.gyre} --help`);
  assertStringIncludes(help, "leaks");
  // The wrapper stays, as the parent of the node.
  learner.write(
    WRAPPER,
    isWindows
      ? `@echo off\r\npython "%~dp0%~1" %2\r\n`
      : `#!/bin/sh\npython3 "\${0%/*}/$1" "$2"\nexit\n`,
  );
}

/** Returns the place of the line with a comment, such as "node.py:6". */
function placeOf(learner: Learner, file: string, comment: string): string {
  const lines = learner.read(file).split("\n");
  return `${file}:${lines.findIndex((line) => line.endsWith(comment)) + 1}`;
}

async function testAndSim(learner: Learner, file: string): Promise<void> {
  const test = `${learner.gyre} test 1 --bin ${file} ${SHORT}`;
  const sim =
    `${learner.gyre} sim 1 --bin ${file} --seed 1 --seeds 2 --shrink-seconds 0`;
  assertStringIncludes(await learner.expect(0, test), "passed");
  assertStringIncludes(await learner.expect(0, sim), "2 seeds");
  for (const [code, command] of [[255, test], [1, sim]] as const) {
    const output = await learner.expect(code, `${command} -- crash`);
    const [verdict = ""] = /crashed: .*/.exec(output) ?? [];
    assert(verdict.includes(placeOf(learner, file, "crashes here")), output);
  }
}

async function wrongReply(learner: Learner): Promise<void> {
  for (const file of [NODES.Python, NODES.JavaScript]) {
    assertStringIncludes(
      await learner.expect(
        1,
        `${learner.gyre} test 1 --bin ${file} ${SHORT} -- wrong`,
      ),
      `\n  ${placeOf(learner, file, "is wrong here")}`,
    );
  }
}

async function repeat(learner: Learner): Promise<void> {
  const file = `.${sep}it's $HOME & más${sep}node.py`;
  learner.write(file, learner.read("node.py"));
  const first = await learner.expect(
    1,
    `${learner.gyre} sim 1 --bin ${quoted(file)} --seed 1 -- crash`,
  );
  const [, command] = /Repeat: (.*)/.exec(first) ?? [];
  assert(command, first);
  for (const shell of await shells()) {
    console.log(`${shell}: ${command}`);
    const again = await learner.expect(1, command, ".", shell);
    assertStringIncludes(again, "JSONDecodeError");
  }
}

/** In real time, a check mostly waits, so all run at once. */
async function leaks(learner: Learner): Promise<void> {
  const command =
    `${learner.gyre} leaks 1 --table-limit 100 --max-seconds 400 --bin`;
  const findsLeak = async (file: string, words: string) =>
    assertStringIncludes(
      await learner.expect(1, `${command} ${words} leak`),
      `\n  ${placeOf(learner, file, "leaks here")} `,
    );
  const passes = async (file: string) =>
    assertStringIncludes(
      await learner.expect(0, `${command} ${file}`),
      "No leak",
    );
  const checks = [
    ...Object.values(NODES).map((file) => findsLeak(file, `${file} --`)),
    ...Object.values(NODES).map(passes),
    findsLeak("node.py", `${WRAPPER} --real-time -- node.py`),
  ];
  // After a failure, the others must not run on into the next test.
  await Promise.allSettled(checks);
  await Promise.all(checks);
}

async function repository(learner: Learner): Promise<void> {
  learner.write("repository/go.mod", "module solutions\n\ngo 1.21\n");
  learner.write("repository/cmd/1-echo/main.go", learner.read("node.go"));
  learner.write("repository/2-unique-ids.py", learner.read("node.py"));
  const table = await learner.expect(
    0,
    `${learner.gyre} test all --bin . ${SHORT}`,
    "repository",
  );
  for (const row of [/^1 .*1-echo +passed/m, /^2 .*ids\.py +passed/m]) {
    assert(row.test(table), table);
  }
}

async function project(learner: Learner): Promise<void> {
  await learner.expect(0, `${learner.gyre} new mine`);
  const readme = learner.read("mine/README.md");
  // A project for Node.js finds the package that is installed above it.
  const [command] = /^.*gyre test .*?(?= --time-limit)/m.exec(readme)!;
  const output = await learner.expect(0, `${command} ${SHORT}`, "mine");
  assertStringIncludes(output, "Valid");
  const file = learner.gyre === "gyre" ? "node.ts" : "node.mjs";
  const source = learner.read(`mine/${file}`);
  learner.write(`mine/${file}`, source.replace("({ echo })", "({ echo: 0 })"));
  match(
    await learner.expect(1, `${command} ${SHORT}`, "mine"),
    RegExp(`\n  ${file}:\\d+\\b[^]*> +\\d+ \\|.*echo: 0`),
  );
}

/** Runs a node that outlives its input. The end of its connection shows that it has ended. */
async function linger(learner: Learner, killsGyre: boolean): Promise<void> {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const gyre = learner.start(
    ...["test", "1", "--bin", WRAPPER, "--time-limit", killsGyre ? "60" : "1"],
    ...[`--seed=${seed}`, "--", "lingering.py", String(listener.addr.port)],
  );
  const early = gyre.status.then(() => undefined);
  using node = await Promise.race([listener.accept(), early]);
  assert(node, "Gyre has ended before the node has started");
  if (killsGyre) gyre.kill("SIGKILL");
  assertEquals((await gyre.status).success, !killsGyre);
  const timeout = Promise.withResolvers<string>();
  const timer = setTimeout(timeout.resolve, 10_000, "it still runs");
  const closed = node.read(new Uint8Array(1)).catch(() => null);
  const state = await Promise.race([closed, timeout.promise]);
  clearTimeout(timer);
  assertEquals(state, null);
}
