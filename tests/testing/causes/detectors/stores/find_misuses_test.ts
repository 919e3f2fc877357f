import { assertEquals } from "@std/assert";
import { ALL_RULES } from "../../../../../lib/testing/causes/rules/programs.ts";
import { findCauses } from "../../../../../lib/testing/causes/rules/rules.ts";
import { findStoreMisuses } from "../../../../../lib/testing/causes/detectors/stores/find_misuses.ts";
import type { Subject } from "../../../../../lib/testing/causes/messages/subject.ts";
import {
  CONFLICT,
  type KeyScript,
  playOnKey,
} from "../../../../support/explain/scripted_key.ts";
import { present } from "../../../../support/explain/scripted_run.ts";

/** The script runs during an addition. Then n0 reads 5 from the key, and returns it. */
function miscount(
  script: KeyScript,
  { delta = 1, maxSum = 9, read = {} } = {},
): Subject {
  return playOnKey((key, run) => {
    run.operation({ f: "add", value: delta }, () => script(key, run));
    run.at(9).operation(
      { f: "read", result: 5, ...read },
      () => key.read("n0", 5),
    );
  }).subject({ check: "counter", values: [5, 0, maxSum] });
}

const listKindsIn = (subject: Subject) =>
  findStoreMisuses(subject).map(({ kind }) => kind);
const report = (subject: Subject) =>
  present(findStoreMisuses(subject)[0], subject);
const storeSix: KeyScript = (key) => key.write("n1", 6);

Deno.test("a stale read points to its key, from the missed write to the read", () => {
  assertEquals(report(miscount(storeSix)), {
    words:
      'n0 read 5 from key "k" of seq-kv at 9 ms, although n1 had stored 6 [sync]',
    marks: [
      "access: n0>seq-kv read",
      "evidence: seq-kv>n0 read_ok (stale-read: stale: the value was 6)",
      "reply: n0>c2 read_ok",
    ],
    blame: {
      symptom: { kind: "messages" },
      filter: { key: "k", fromMs: 0, toMs: 9 },
    },
  });
});

Deno.test("an overwrite marks both writes", () => {
  assertEquals(
    report(miscount((key) => key.write("n1", 6).write("n0", 5))).marks,
    [
      "access: n0>seq-kv write (overwrite: overwrites 6)",
      "evidence: seq-kv>n0 write_ok",
      "write: n1>seq-kv write",
      "reply: n0>c2 read_ok",
    ],
  );
});

Deno.test("an ignored conflict marks the error and the acknowledgement", () => {
  const subject = miscount((key) =>
    key.write("n1", 5).cas("n0", 0, 1, CONFLICT)
  );
  const { words, marks } = report(subject);
  assertEquals(
    words,
    `n0's cas of key "k" of seq-kv got error 22 at 0 ms, but n0 acknowledged the addition [repeat-cas]`,
  );
  assertEquals(marks, [
    "access: n0>seq-kv cas",
    "evidence: seq-kv>n0 error (ignored-conflict: the cas failed)",
    "reply: n0>c1 add_ok",
  ]);
  assertEquals(findStoreMisuses(subject)[0]?.latest, {
    value: 5,
    writer: "n1",
  });
});

Deno.test("a sum may be stored neither as null nor without a value", () => {
  for (const value of [null, undefined]) {
    assertEquals(
      report(miscount((key) => key.write("n1", value).write("n1", 5))).words,
      'n1 stored no number in key "k" of seq-kv at 0 ms',
    );
  }
});

Deno.test("a store explains neither a failed request nor too large a sum that only grows", () => {
  assertEquals(
    listKindsIn(miscount(storeSix, { read: { status: "fail" } })),
    [],
  );
  assertEquals(listKindsIn(miscount(storeSix, { maxSum: 4, delta: 0 })), []);
  assertEquals(listKindsIn(miscount(storeSix, { maxSum: 4, delta: -1 })), [
    "stale-read",
  ]);
  assertEquals(listKindsIn(miscount(storeSix, { maxSum: 5 })), ["stale-read"]);
});

Deno.test("accesses count until the last successful operation of the problem completes", () => {
  const run = playOnKey((key, run) => {
    run.operation({ f: "poll" });
    key.read("n0", []).write("n1", [70]).write("n0", [80]);
    run.operation({ f: "send" });
    run.operation({ f: "send", status: "fail" });
  });
  const find = (operations: number[]) =>
    listKindsIn(
      run.subject({ kind: "missing-values", values: [70], operations }),
    );
  assertEquals([[0, 1], [1, 0], [0, 2]].map(find), [
    ["overwrite"],
    ["overwrite"],
    [],
  ]);
});

Deno.test("several misuses are reported in the order of time", () => {
  const subject = miscount((key) => key.write("n1", null));
  assertEquals(findCauses(ALL_RULES, subject).map(({ kind }) => kind), [
    "null-stored",
    "stale-read",
    "operations",
  ]);
});
