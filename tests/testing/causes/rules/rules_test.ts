import { assertEquals } from "@std/assert";
import {
  ALL_RULES,
  MODULE_RULES,
} from "../../../../lib/testing/causes/rules/programs.ts";
import { RAFT_RULES } from "../../../../lib/testing/causes/rules/raft.ts";
import {
  listKinds,
  type Rule,
} from "../../../../lib/testing/causes/rules/rule.ts";
import {
  findCauses,
  RULES,
} from "../../../../lib/testing/causes/rules/rules.ts";
import { VALUE_RULES } from "../../../../lib/testing/causes/rules/values.ts";
import type {
  AnyCause,
  Cause,
} from "../../../../lib/testing/causes/detectors/cause.ts";
import { explain } from "../../../../lib/testing/causes/explain.ts";
import { lackValue, loseValue } from "../../../support/explain/lacking_set.ts";
import { playOnKey } from "../../../support/explain/scripted_key.ts";
import { timeOut } from "../../../support/explain/timeout.ts";
import { upTo } from "../../../support/explain/scripted_run.ts";

type Kind = AnyCause["kind"];
const KINDS = listKinds(ALL_RULES);

/** Returns the kinds whose rules have a certain value in a field. */
function kindsWith<Name extends keyof Rule>(
  key: Name,
  value: Rule[Name],
): Kind[] {
  return KINDS.filter((kind) => ALL_RULES[kind][key] === value);
}

const STORE_KINDS: Kind[] = [
  "overwrite",
  "ignored-conflict",
  "null-stored",
  "stale-read",
];

Deno.test("a cause hides its effects, and gets its rule's remedy", () => {
  const subject = timeOut((run) => {
    run.ask("n0", "n1");
    run.send("n0", "c1");
  });
  assertEquals(findCauses<Cause>(RULES, subject).map(({ kind }) => kind), [
    "waiting",
  ]);
  assertEquals(
    findCauses(ALL_RULES, subject).map(({ kind, remedy }) => [kind, remedy]),
    [["wrong-id", { kind: "copy-msg-id" }]],
  );
});

Deno.test("a rule without a remedy keeps the one from its detector", () => {
  assertEquals(
    findCauses(ALL_RULES, lackValue(loseValue)).map(({ remedy }) => remedy),
    [{ kind: "repeat" }],
  );
});

Deno.test("each cause hides the kinds that may be its effects", () => {
  const { storm, overwrite, slow, buffered } = ALL_RULES;
  assertEquals(storm.hides, ["value-ignored", "waiting", "silent"]);
  assertEquals(overwrite.hides, [...listKinds(VALUE_RULES), "no-messages"]);
  assertEquals(buffered.hides, [...listKinds(MODULE_RULES), "reused-id"]);
  assertEquals(["circle", "storm", ...slow.hides], buffered.hides);
  assertEquals(ALL_RULES["kept-callback"].hides, [
    ...buffered.hides,
    "late-input",
  ]);
  assertEquals(ALL_RULES["late-input"].hides, ["no-messages"]);
});

Deno.test("facts and hints are not labelled as causes", () => {
  assertEquals(kindsWith("label", "Hint"), [
    "rounded-id",
    "unsynced-read",
    "reused-id",
  ]);
  assertEquals(kindsWith("label", "Seen"), [
    "kept-callback",
    "mishandled-callback",
    "late-input",
    "kept-sending",
    "no-messages",
    "waiting",
    "silent",
    "conflict",
    "same-id",
  ]);
  assertEquals(kindsWith("label", undefined), ["operations"]);
});

Deno.test("only causes that no delay can produce prove a bug on a busy machine", () => {
  assertEquals(kindsWith("holdsDespiteDelays", "always"), [
    "circle",
    "wrong-id",
    "wrong-address",
    "no-line-break",
    ...listKinds(RAFT_RULES),
    ...STORE_KINDS,
    "value-forgotten",
    "value-as-string",
  ]);
  assertEquals(kindsWith("holdsDespiteDelays", "after-recovery"), [
    "value-lost",
    "value-ignored",
    "value-not-sent",
    "no-messages",
  ]);
});

Deno.test("a misused store or a lost value outranks an error, and a storm comes last", () => {
  assertEquals(kindsWith("outranksError", "always"), STORE_KINDS);
  assertEquals(kindsWith("outranksError", "elsewhere"), ["value-lost"]);
  assertEquals(kindsWith("isLastResort", true), ["storm"]);
});

Deno.test("a report shows the code and the extras that fit the cause", () => {
  assertEquals(kindsWith("sourceToShow", "frequent"), ["circle", "storm"]);
  assertEquals(kindsWith("sourceToShow", "stuck"), [
    "kept-sending",
    "waiting",
    "silent",
    "operations",
  ]);
  assertEquals(kindsWith("sourceToShow", "senders"), [
    "mishandled-callback",
    ...listKinds(RAFT_RULES),
    "stale-read",
  ]);
  assertEquals(kindsWith("drawsOperations", true), ["conflict"]);
  assertEquals(kindsWith("pitfall", "rounding"), ["rounded-id"]);
});

Deno.test("some kinds always have the same remedy", () => {
  const fixed = KINDS.filter((kind) => ALL_RULES[kind].remedy).map((
    kind,
  ) => [kind, ALL_RULES[kind].remedy?.kind]);
  assertEquals(Object.fromEntries(fixed), {
    "wrong-id": "copy-msg-id",
    "wrong-address": "swap-addresses",
    "buffered": "answer-at-once",
    "no-type": "add-type",
    "unsynced-read": "sync",
    "reused-id": "new-msg-id",
    "value-as-string": "keep-numbers",
  });
});

Deno.test("explain: orders causes by time, and puts mere facts last", () => {
  const run = playOnKey((key, run) => {
    key.write("n1", 6);
    run.at(1).operation({ f: "read", result: 5 }, () => {
      run.at(2);
      key.read("n0", 5);
    });
    upTo(100).forEach(() => run.send("n0", "n1"));
  });
  const findings = [run.subject({ check: "counter" }).problem];
  const causes = explain({
    findings,
    history: run.history,
    trace: run.trace(),
  });
  assertEquals(causes.map(({ kind, atMs }) => `${kind} at ${atMs}`), [
    "stale-read at 2",
    "storm at 3",
    "operations at 1",
  ]);
});
