/** A run of all checks, with small programs as checks. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { temporaryFolder, test } from "../support/permissions.ts";
import { runMain } from "../support/run_script.ts";
import { succeed } from "../support/succeed.ts";
import { runChecks, type RunOptions } from "./run_checks.ts";
import type { Check, Checks } from "./check.ts";

function running(code: string): Check {
  return { does: "", full: `eval --no-config eval(atob("${btoa(code)}"))` };
}

function printing(line: string, code = 0): Check {
  return running(`console.log(${JSON.stringify(line)}); Deno.exit(${code})`);
}

const PASSES = printing("ok | 20 passed (3 steps) | 0 failed (2s)");
const FAILS = printing("", 1);

async function newCheckout() {
  const cwd = temporaryFolder();
  const write = (name: string, text: string) =>
    Deno.writeTextFileSync(`${cwd}/${name}`, text);
  await succeed(["git", "init"], cwd);
  write(".gitignore", "dist");

  async function run(
    basics: Checks,
    others: Checks,
    options: Partial<RunOptions> = {},
  ) {
    const { code, stdout } = await runMain(() =>
      runChecks([
        { title: "", checks: basics, jobs: 1, isRequired: true },
        { title: "", checks: others, jobs: 2 },
      ], {
        cwd,
        form: "full",
        resumes: false,
        isPortableOnly: false,
        ...options,
      })
    );
    const ran = Array.from(
      stdout.matchAll(/^== (\w+) \(/gm),
      ([, name]) => name,
    ).sort();
    return { code, stdout, ran, last: stdout.trimEnd().split("\n").at(-1) };
  }
  return { cwd, write, run };
}

test("a run of all checks counts tests, goes on after a failure, and repeats it at the end", async () => {
  const { run } = await newCheckout();
  const { code, stdout, last } = await run(
    { lint: printing("fine") },
    {
      wrong: printing(
        " ERRORS \nthe reason\nFAILED | 5 passed | 2 failed (1s)",
        1,
      ),
      right: PASSES,
      crashed: printing("ok | 1 passed | 0 failed (2s)", 3),
      empty: printing("ok | 0 passed | 0 failed | 9 filtered out (2s)"),
      absent: { ...FAILS, needsVariable: "GYRE_NO_SUCH_VARIABLE" },
    },
  );
  assertEquals([code, last], [1, "27 passed, 4 failed"]);
  assertStringIncludes(
    stdout.split("== failures")[1]!,
    "-- wrong\n ERRORS \nthe reason\n",
  );
  assertStringIncludes(stdout, "== absent: not checked");
});

test("a check gets no permission that its command doesn't name", async () => {
  const { run, write } = await newCheckout();
  write("a_test.js", 'Deno.test("reads", () => void Deno.statSync("."));');
  const { stdout } = await run(
    { unit: { does: "", full: "test --no-config a_test.js" } },
    {},
  );
  assertStringIncludes(stdout, "Requires read access");
});

test("a run of all checks ends at the first failure among the basics", async () => {
  const { run } = await newCheckout();
  const { code, ran } = await run(
    { lint: FAILS, types: PASSES },
    { later: PASSES },
  );
  assertEquals([code, ran], [1, ["lint"]]);
});

test("a full run keeps the long checks short, and a portable one skips the other checks", async () => {
  const { run } = await newCheckout();
  const expecting = (form: string): Check => ({
    ...running(`Deno.exit(Deno.env.get("GYRE_FORM") === "${form}" ? 0 : 1)`),
    isPortable: true,
  });
  const { code, last } = await run(
    {},
    {
      tests: expecting("full"),
      fuzz: { ...expecting("short"), isLong: true },
      linux: FAILS,
    },
    { isPortableOnly: true },
  );
  assertEquals([code, last], [0, "2 passed, 0 failed"]);
});

test("a short run leaves out the checks that others cover, and names them", async () => {
  const { run } = await newCheckout();
  const checks = {
    lint: PASSES,
    smoke: { ...PASSES, coveredBy: "lint", isPortable: true },
  } as const;
  const short = await run({}, checks, { form: "short" });
  assertEquals(short.ran, ["lint"]);
  assertStringIncludes(short.stdout, "== not checked: smoke\n");
  const full = await run({}, checks);
  assertEquals(full.ran, ["lint", "smoke"]);
  const portable = await run({}, checks, {
    form: "short",
    isPortableOnly: true,
  });
  assertEquals(portable.ran, ["smoke"]);
});

test("each command of a check has its own result, and its own reason to be left out", async () => {
  const { run } = await newCheckout();
  const commands = [
    { full: "eval Deno.exit(1)" },
    { full: "eval Deno.exit(1)", coveredBy: "the others" },
    { full: "eval Deno.exit(0)" },
  ];
  const { stdout, last } = await run(
    {},
    { many: { does: "", commands } },
    { form: "short" },
  );
  assertEquals(last, "1 passed, 1 failed");
  assertStringIncludes(stdout, "FAILED: many 1/3\n");
  assertStringIncludes(stdout, "== not checked: many 2/3\n");
});

test("a resumed run skips only the checks that had passed at the interruption", async () => {
  const { cwd, run } = await newCheckout();
  // The second check keeps what a kill at that moment would leave.
  const second = running(
    'Deno.copyFileSync("dist/checks-full.json", "dist/left")',
  );
  await run({ first: PASSES, second }, {});
  Deno.renameSync(`${cwd}/dist/left`, `${cwd}/dist/checks-full.json`);
  // A run of the other form leaves the progress alone.
  await run({}, {}, { form: "short", resumes: true });
  for (const expected of [["second", "third"], ["third"]]) {
    const { ran, last } = await run(
      { first: PASSES, second },
      { third: FAILS },
      { resumes: true },
    );
    assertEquals([ran, last], [expected, "21 passed, 1 failed"]);
  }
});

test("earlier results count only with --resume, the same form and the same files", async () => {
  const { run, write } = await newCheckout();
  const assertRuns = async (options: Partial<RunOptions>) =>
    assertEquals((await run({ only: PASSES }, {}, options)).ran, ["only"]);
  await assertRuns({ resumes: true, form: "short" });
  await assertRuns({ resumes: true });
  await assertRuns({ resumes: false });
  write("new", "");
  await assertRuns({ resumes: true });
  write("dist/checks-full.json", "{");
  await assertRuns({ resumes: true });
});

test("a run fails if it changes the checkout, but not for earlier uncommitted work", async () => {
  const { cwd, run, write } = await newCheckout();
  const litters = running(
    'for (const name of ["draft", "litter"]) Deno.writeTextFileSync(name, "two")',
  );
  for (const resumes of [false, true]) {
    write("draft", "one");
    const { code, stdout } = await run({ litters }, {}, { resumes });
    assertEquals(code, 1);
    assertStringIncludes(stdout, "during the run\nM\tdraft\nA\tlitter\n");
    Deno.removeSync(`${cwd}/litter`);
  }
  assertEquals(await succeed(["git", "ls-files"], cwd), "");
});
