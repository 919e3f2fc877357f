/** The counts and exits that the observer reports, in real interpreters. */
import { assert, assertEquals } from "@std/assert";
import { python } from "../../../../lib/tools/languages/python/python.ts";
import { byForm } from "../../../support/form.ts";
import {
  MINORS,
  provideEnvironment,
} from "../../../support/languages/versions.ts";
import { Project } from "../../../support/source_project.ts";
import { countsFixture, observeProgram } from "../observed_program.ts";

const TRICKY = countsFixture("tricky.py");

for (const minor of byForm([9, 15], MINORS)) {
  const environment = await provideEnvironment(minor);
  const bin = `${environment}/bin/python3`;
  const observe = (...lines: string[]) =>
    observeProgram(python.observer!, [bin, "a.py"], lines.join("\n"));
  const test = (name: string, fn: () => Promise<void>) =>
    Deno.test({ name: `Python 3.${minor}: ${name}`, ignore: !environment, fn });

  test("each count is true, and most statements have one", async () => {
    using project = new Project({
      "a.py": TRICKY,
      "truth.py": countsFixture("true_counts.py"),
    });
    const { stdout } = await project.run([bin, "truth.py", "a.py"]);
    const truth: Record<number, number> = JSON.parse(stdout);
    const { counts = new Map() } = await observe(TRICKY);
    for (const [line, count] of counts) {
      assertEquals(count, truth[line], `line ${line}`);
      assert(!/^\s*(async )?def /.test(TRICKY.split("\n")[line - 1]!));
    }
    assert(counts.size > 0.7 * Object.keys(truth).length);
  });

  test("a hot line has no count, and other functions keep theirs", async () => {
    const { counts } = await observe(
      "def compute():",
      "    for i in range(50_000):",
      "        str(i)",
      "compute()",
    );
    assertEquals([counts?.get(3), counts?.get(4)], [undefined, 1]);
  });

  test("a program that calls hot code without end has true counts, or none", async () => {
    const { counts, code } = await observe(
      "def step():",
      "    return 1",
      "sum(step() for _ in range(150_000))",
      "str(1)",
    );
    assertEquals([code, counts?.get(4)], [0, minor < 12 ? undefined : 1]);
  });

  test("the program's own tracer keeps working, and there are no counts", async () => {
    const { counts, stdout } = await observe(
      "import sys",
      "sys.settrace(lambda frame, event, _: print(frame.f_code.co_name))",
      "(lambda: 1)()",
      "sys.settrace(None)",
    );
    assertEquals([counts, stdout.split("\n")[0]], [undefined, "<lambda>"]);
  });

  test("a count after a RecursionError is true or missing", async () => {
    const { counts } = await observe(
      "def f():",
      "    f()",
      "try: f()",
      "except RecursionError: pass",
      "str(1)",
    );
    assertEquals(counts?.get(5) ?? 1, 1);
  });

  test("an exit has its calls and its code, unless the program catches it", async () => {
    const exitOf = async (call: string, ...after: string[]) => {
      const { report, code } = await observe(
        "import os, sys",
        `def stop():\n    ${call}`,
        "try:\n    stop()",
        ...after,
      );
      return [code, report.exit?.map(({ line }) => line)];
    };
    for (const call of ["sys.exit(3)", "raise SystemExit(3)", "os._exit(3)"]) {
      assertEquals(await exitOf(call, "finally: str(1)"), [3, [3, 5]], call);
    }
    assertEquals(await exitOf("sys.exit(3)", "except SystemExit: pass"), [
      0,
      undefined,
    ]);
    assertEquals(await exitOf("sys.exit(3)", "except SystemExit: 1 / 0"), [
      1,
      undefined,
    ]);
  });
}
