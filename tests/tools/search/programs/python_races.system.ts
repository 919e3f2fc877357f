/** The pauses in Python's threads, with the `python3` on the PATH. Put another version first to try that. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import {
  installPauses,
  readReport,
} from "../../../../lib/tools/languages/python/pauses.ts";
import { auditClaims } from "../../../gallery/claims/audit.ts";
import { runsIn } from "../../../gallery/claims/run.ts";
import { byForm } from "../../../support/form.ts";
import { outcome } from "../../../support/outcome.ts";
import { Project } from "../../../support/source_project.ts";

const FOLDER = fileURLToPath(
  new URL("../../../fixtures/races/", import.meta.url),
);
const read = (name: string) => Deno.readTextFileSync(FOLDER + name);
const COMMAND = /^# \$ gyre (.*)/;
const RACY = readdirSync(FOLDER).filter((name) => name.endsWith(".py"))
  .filter((name) => COMMAND.test(read(name)));
const version = await outcome([
  "python3",
  "-c",
  "import sys; print(sys.version_info[1])",
]);
const MINOR = Number(version.stdout);

/** Returns the lines whose comment applies to this version, such as "# race before 3.10". */
function markedLines(name: string, comment: RegExp): number[] {
  return read(name).split("\n").flatMap((text, i) => {
    const [, limit = Infinity] = /before 3\.(\d+)$/.exec(text) ?? [];
    return comment.test(text) && MINOR < Number(limit) ? i + 1 : [];
  });
}

function projectWith(name: string): Project {
  return new Project({ [name]: read(name), "node.py": read("node.py") });
}

function commandFor(name: string): string {
  return `${COMMAND.exec(read(name))?.[1]} --bin ${name}`;
}

/** Runs a script without pausing it, and returns the reports on its places. */
async function reportsOf(project: Project, name: string) {
  const experiment = { action: null, place: null };
  const env = installPauses(project.path("."))(
    {},
    { seed: 1, share: 0, maxMs: 1, experiment },
  );
  const { stderr } = await outcome(
    ["python3", project.path(name)],
    { env: env as Record<string, string> },
  );
  return stderr.trim().split("\n").map(readReport);
}

Deno.test("Python: threads are paused exactly where this version can switch them", async () => {
  using project = projectWith("switch_points.py");
  const reports = await reportsOf(project, "switch_points.py");
  const lines = reports.flatMap((report) =>
    report && "place" in report && report.place.name === "run"
      ? report.place.line
      : []
  );
  assertEquals(lines, markedLines("switch_points.py", / {2}# (all|before)/));
  assertEquals(reports[0], { switches: MINOR < 10 ? "anywhere" : "at-calls" });
  // The thread of asyncio has not started the pauses.
  assertEquals(
    reports.filter((report) => report && "switches" in report).length,
    1,
  );
});

Deno.test("Python: a thread is paused at the start of its target, however it got that", async () => {
  const name = "thread_starts.py";
  using project = projectWith(name);
  const places = (await reportsOf(project, name)).flatMap((report) =>
    report && "place" in report && report.place.name !== "<module>"
      ? report.place.line
      : []
  );
  const starts = markedLines(name, /# start/);
  assertEquals(starts.filter((line) => !places.includes(line)), []);
});

/** Visits one line each ms, in two bursts of 30, with a clock of its own. It prints the visits that pause. */
const BURSTS = `from _gyre_pauses import pauses
pauses.monotonic = lambda: now
pauses.count_threads = lambda: 1
pauses.draw = lambda line, visit: 0.5
pauses.sleep = lambda seconds: print(visit)
now = 0
for visit in range(60):
    now += 1 if visit == 30 else 0.001
    pauses.reach(compile("", "node.py", "exec"), 1)`;

Deno.test("Python: in a run that aims at a reaper, a line is paused at each of its first visits after a rest, and at no other", async () => {
  using project = new Project({});
  const plan = { seed: 1, share: 1, maxMs: 16, restMs: 80 };
  const env = installPauses(project.path(".."))({}, plan);
  const { stdout, stderr } = await outcome(["python3", "-c", BURSTS], {
    env: env as Record<string, string>,
  });
  const firstVisits = [0, 1, 2, 3, 4, 5, 6, 7];
  assertEquals(
    stdout.trim().split("\n").map(Number),
    [...firstVisits, ...firstVisits.map((visit) => 30 + visit)],
    stderr,
  );
});

for (const name of byForm(["sum_across_builtin.py"], RACY)) {
  const lines = markedLines(name, /# race/);
  Deno.test({
    name: `Python: a search names the line of the race in ${name}`,
    ignore: lines.length === 0,
    async fn() {
      using project = projectWith(name);
      const limits = "--seeds 300 --shrink-seconds 10";
      const { code, stdout } = await project.gyre(
        `${commandFor(name)} ${limits}`,
      );
      assertEquals(code, 1, stdout);
      // The output itself proves this race, so the search needs no experiments.
      if (name === "line_written_in_two_parts.py") {
        return match(stdout, /^ +> \d+ \| .*# race.*← Printed/m);
      }
      assertEquals(
        runsIn(project.path("store/latest")).flatMap(auditClaims),
        [],
      );
      const { threadSwitch, diagnosis } = JSON.parse(
        project.read("store/latest/results.json"),
      );
      // The dead thread's error names the line. It leads only if the run ties it to the failure.
      if (diagnosis.nodeError) {
        match(
          stdout,
          /^(Seed .* fails|Seen): a thread .*RuntimeError: .* changed size/m,
        );
        assertStringIncludes(stdout, `${name}:${lines[0]})`);
        return match(stdout, /^Fix: .* a copy.* lock /m);
      }
      assert(lines.includes(threadSwitch?.place?.frames[0].line), stdout);
      assertEquals(diagnosis.cause.kind, "thread-switch");
    },
  });

  Deno.test({
    name: `Python: ${name} passes if it can't have its race`,
    ignore: byForm(true, false),
    async fn() {
      using project = projectWith(name);
      const env = lines.length > 0 ? { REPAIRED: "1" } : {};
      const { stdout } = await project.gyre(
        `${commandFor(name)} --seeds 30`,
        env,
      );
      assertStringIncludes(stdout, "All 30 seeds passed");
    },
  });
}

Deno.test({
  name:
    "Python: Repeat plays the same pauses, and real time finds the line, too",
  ignore: byForm(true, false),
  async fn() {
    using project = projectWith("id_read_before_call.py");
    const command = `${
      commandFor("id_read_before_call.py")
    } --node-count 1 --shrink-seconds 5`;
    const { stdout } = await project.gyre(command);
    const history = project.read("store/latest/history.jsonl");
    await project.gyre(/Repeat: .* (sim .*)/.exec(stdout)?.[1] ?? "");
    assertEquals(project.read("store/latest/history.jsonl"), history);
    const real = await project.gyre(`${command} --real-time`);
    match(
      real.stdout,
      /\nCause: a thread of n0 was overtaken.*\n.*format_id\(counter\)/,
    );
  },
});
