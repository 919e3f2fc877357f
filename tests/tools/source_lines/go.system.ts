/** The lines of Go programs. */
import { assert, assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { byForm } from "../../support/form.ts";
import { Project } from "../../support/source_project.ts";
import {
  assertNeverRan,
  assertTrueSenders,
  linesOf,
  LOSSY,
  marked,
  nodeFile,
} from "./truth.ts";

const SOURCE = nodeFile("main.go");
const FILES = { "main.go": SOURCE };
const ignore = byForm(true, false);

function assertLostValue(project: Project) {
  const { sent: [lost], lack } = linesOf(project);
  assertEquals([lost?.role, lack], ["lost", undefined]);
  assert(marked(SOURCE, "forward").includes(lost!.stack[0]!.line!));
  assertNeverRan(project, SOURCE);
}

for (const GYRE_NATIVE of ["on", "off"]) {
  Deno.test(`Go: each message has its true line, and the retry never ran, with GYRE_NATIVE=${GYRE_NATIVE}`, async () => {
    using project = new Project(FILES);
    const { stdout, code } = await project.gyre(`${LOSSY} --bin .`, {
      GYRE_NATIVE,
    });
    assertEquals(code, 1);
    match(
      stdout,
      /0× .*\| +forward\(.*\n[^]*← lost[^]*\nCause: [^]*\nDetails/,
    );
    assertLostValue(project);
    // The node sends the time, which differs in the build that counts lines.
    assertEquals(
      stdout.includes("The rest describes a second run"),
      linesOf(project).fromOtherRun === "all",
    );
    await assertTrueSenders(project, 3);
  });

  Deno.test(
    `Go: a failure in real time gets lines from virtual time, with GYRE_NATIVE=${GYRE_NATIVE}`,
    { ignore },
    async () => {
      using project = new Project(FILES);
      await project.gyre(`${LOSSY.replace(" --virtual-time", "")} --bin .`, {
        GYRE_NATIVE,
      });
      assertLostValue(project);
      await assertTrueSenders(project, 3);
    },
  );

  Deno.test(
    `Go: gyre sim shows the lines of its smallest run, with GYRE_NATIVE=${GYRE_NATIVE}`,
    { ignore },
    async () => {
      using project = new Project(FILES);
      const { stdout } = await project.gyre(
        "sim 3c --bin . --seed 1 --seeds 50 --json",
        { GYRE_NATIVE },
      );
      const { sent } = JSON.parse(stdout).run.lines;
      assertEquals(sent[0].role, "lost");
      await assertTrueSenders(project, 2);
    },
  );
}

for (
  const flag of byForm(
    ["-ldflags=-s -w"],
    [
      "-ldflags=-s -w",
      "-race",
      "-buildmode=pie",
      "-trimpath",
      "-gcflags=-N -l",
      "-ldflags=-linkmode=external",
    ],
  )
) {
  Deno.test(`Go: a program that was built with ${flag} has true lines, and changed source is not quoted`, async () => {
    using project = new Project(FILES);
    await project.run(["go", "build", flag, "-o", "node", "main.go"]);
    project.write({ "main.go": `// changed\n`.repeat(200) });
    const { stdout } = await project.gyre(`${LOSSY} --bin node`);
    await assertTrueSenders(project, 3);
    doesNotMatch(stdout, /changed/);
    // Watching an unchanged program doesn't change its run.
    assertEquals(linesOf(project).fromOtherRun, undefined);
  });
}

Deno.test("Go: a log line on stdout, a malformed reply and a flood get their lines", async () => {
  using project = new Project(FILES);
  for (const bug of ["print", "null", "flood"]) {
    const { stdout } = await project.gyre(
      `${LOSSY.replace("3c", "3b")} --bin . -- ${bug}`,
    );
    const { sent, frequent } = linesOf(project);
    assertEquals(
      [...sent, ...frequent].map(({ stack }) => stack[0]!.line),
      marked(SOURCE, bug),
      stdout,
    );
  }
  assert(linesOf(project).frequent[0]!.count > 5000);
  await assertTrueSenders(project, 2);
});

Deno.test("Go: an inlined function in another file is quoted", async () => {
  using project = new Project({
    "main.go": SOURCE.replace(/\/\/ forward$/gm, "; count()"),
    "count.go":
      "package main\n\nvar total int\n\nfunc count() {\n\ttotal++\n}\n",
  });
  const { stdout, stderr } = await project.gyre(`${LOSSY} --bin .`);
  match(stdout + stderr, /count\.go:5, in count\n.*\n.* 6 \| +total\+\+/);
});
