import { assertEquals } from "@std/assert";
import { describeShare, describeSurvivors, type Judged } from "./report.ts";
import type { Verdict } from "./trial.ts";

const by = { file: "tests/a_test.ts", name: "a", ms: 1 };
const CAUGHT: Verdict = { kind: "caught", by };
const SURVIVED: Verdict = { kind: "survived", tests: 2 };

function judged(
  verdict: Verdict,
  { source = "start();\nif (a < b) stop();", code = "a < b", reason = "" } = {},
): Judged {
  const start = source.indexOf(code);
  const end = start + code.length;
  const replacement = "true";
  const fault = {
    file: "lib/a.ts",
    name: "",
    line: 2,
    start,
    end,
    replacement,
  };
  return { fault, verdict, source, reason: reason || undefined };
}

Deno.test("faults: a timeout is a catch, an unreached fault a survivor, and an equivalent one neither", () => {
  const all = [
    judged(CAUGHT),
    judged({ kind: "timed out", by }),
    judged(SURVIVED),
    judged({ kind: "not reached" }),
    judged({ kind: "not reached" }),
    judged(SURVIVED, { reason: "Same." }),
  ];
  assertEquals(
    describeShare("lib", all),
    "lib: 2 of 5 faults caught (40 %); 1 survived, 2 not reached",
  );
});

Deno.test("faults: a share with a survivor is never 100 %", () => {
  const all = [...Array(999).fill(judged(CAUGHT)), judged(SURVIVED)];
  assertEquals(
    describeShare("lib", all),
    "lib: 999 of 1000 faults caught (99 %); 1 survived, 0 not reached",
  );
});

Deno.test("faults: each kind of survivor has its own list of diffs", () => {
  const diff = "- if (a < b) stop();\n+ if (true) stop();";
  const all = [
    judged(SURVIVED, { reason: "Same." }),
    judged({ kind: "not reached" }),
    judged(CAUGHT),
    judged(SURVIVED),
  ];
  assertEquals(describeSurvivors(all), [
    `== Survived the tests that reach them: 1\n\nlib/a.ts:2 (2 tests)\n${diff}`,
    `== Reached by no test: 1\n\nlib/a.ts:2\n${diff}`,
    `== Listed as equivalent, and not counted: 1\n\nlib/a.ts:2 (2 tests)\n${diff}\nSame.`,
  ]);
});

Deno.test("faults: a long diff is cut", () => {
  const code = "[\n1,\n2,\n3,\n4]";
  const [list] = describeSurvivors([
    judged(SURVIVED, { source: `x = ${code};\n`, code }),
  ]);
  assertEquals(list!.split("\n").slice(3), [
    "- x = [",
    "- 1,",
    "- 2,",
    "- … and 2 more lines",
    "+ x = true;",
  ]);
});
