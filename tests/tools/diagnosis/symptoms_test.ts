/** The symptoms that a repeat must share with a failed run. */
import { assertEquals } from "@std/assert";
import type { AnyCause } from "../../../lib/testing/causes/detectors/cause.ts";
import type { CheckedLimit } from "../../../lib/tools/diagnosis/analysis/summary.ts";
import { findSymptoms } from "../../../lib/tools/diagnosis/symptoms.ts";
import { isSameFailure } from "../../../lib/tools/diagnosis/failure_identity.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import type { Script } from "../../support/explain/scripted_run.ts";
import { examined } from "../../support/diagnosis/diagnosed.ts";
import {
  finding,
  lockedStacks,
  resultOf,
} from "../../support/diagnosis/scripted_result.ts";

const echo: Script = (run) => run.operation({ f: "echo" });
const hang: Script = (run) =>
  run.operation({ f: "echo", unanswered: "timeout" });
const symptomsIn = (changes: Partial<TestResult>, script = echo) =>
  examined(resultOf(script, changes)).symptoms;

Deno.test("symptoms: a pass, an undecided check and a sample have none", () => {
  assertEquals(symptomsIn({}), undefined);
  assertEquals(symptomsIn({ outcome: "unknown" }), undefined);
  assertEquals(
    symptomsIn({ findings: [finding({ kind: "unchecked" })] }),
    undefined,
  );
  assertEquals(
    symptomsIn({ findings: [finding({ check: "samples" })] }),
    undefined,
  );
});

Deno.test("symptoms: a clearly missed limit is a flood or slowness", () => {
  const run = examined(resultOf(echo));
  const after = (figure: CheckedLimit["figure"], facts: object = {}) =>
    findSymptoms(run, {
      ...run.summary,
      limits: [{ figure, value: 9, limit: 1, met: false, ...facts }],
    });
  assertEquals(after("messagesPerOperation"), {
    failure: { kind: "message limit" },
    isFlood: true,
  });
  assertEquals(after("medianLatencyMs"), {
    failure: { kind: "latency limit" },
    isSlow: true,
  });
  assertEquals(after("medianLatencyMs", { doubtful: true }), undefined);
  assertEquals(after("medianLatencyMs", { met: true }), undefined);
});

Deno.test("symptoms: a run that was cut short has a flood or a loop", () => {
  assertEquals(symptomsIn({ outcome: "unknown", messagesBetweenNodes: 100 }), {
    failure: { kind: "flood" },
    isFlood: true,
    isOmission: true,
  });
  assertEquals(symptomsIn({ outcome: "unknown", looping: "n1" }), {
    failure: { kind: "silence" },
    silent: "n1",
  });
});

Deno.test("symptoms: a missing reply is a silence, unless another node loops", () => {
  const failed = {
    findings: [finding({ kind: "none-succeeded" })],
    causes: [],
  };
  const silence = {
    failure: { kind: "silence" },
    silent: "n0",
    isOmission: true,
    waitsForLock: false,
  };
  const stacks = [lockedStacks("n0")];
  assertEquals(symptomsIn(failed, hang), silence);
  assertEquals(symptomsIn({ ...failed, stacks }, hang), {
    ...silence,
    waitsForLock: true,
  });
  assertEquals(symptomsIn({ ...failed, stacks, looping: "n1" }, hang), {
    ...silence,
    silent: "n1",
    isOmission: false,
  });
});

Deno.test("symptoms: a node that its runtime found deadlocked is silent, though no request has timed out", () => {
  const stacks = [lockedStacks("n0"), {
    ...lockedStacks("n1"),
    isDeadlocked: true as const,
  }];
  assertEquals(symptomsIn({ findings: [finding()], causes: [], stacks }), {
    failure: { kind: "silence" },
    silent: "n1",
    isOmission: true,
    waitsForLock: true,
  });
});

Deno.test("symptoms: only a result that lacks something is an omission", () => {
  const kinds = [
    "missing-values",
    "kept-callback",
    "wrong-sum",
    "stale-read",
    "none-succeeded",
    "duplicate",
  ] as const;
  const all = kinds.map((kind) =>
    symptomsIn({ findings: [finding({ kind })], causes: [] })
  );
  assertEquals(all.map((found) => found?.isOmission), [
    true,
    true,
    true,
    true,
    true,
    false,
  ]);
  assertEquals(all.map((found) => found?.keepsCallback), [
    false,
    true,
    false,
    false,
    false,
    false,
  ]);
});

Deno.test("symptoms: a wrong result also names a node that missed its final request", () => {
  const script: Script = (run) => {
    echo(run);
    run.operation({
      f: "read",
      node: "n1",
      final: true,
      unanswered: "timeout",
    });
    run.operation({ f: "read", final: true });
  };
  const silenceWith = (changes: Partial<TestResult>) => {
    const symptoms = symptomsIn({
      findings: [finding()],
      causes: [],
      ...changes,
    }, script);
    return [symptoms?.silent, symptoms?.waitsForLock];
  };
  assertEquals(silenceWith({}), ["n1", false]);
  assertEquals(silenceWith({ stacks: [lockedStacks("n2")] }), ["n2", true]);
});

Deno.test("symptoms: a cause that only collects evidence matches any other", () => {
  const run = examined(resultOf(echo, { findings: [finding()], causes: [] }));
  const failureWith = (kind: AnyCause["kind"]) => {
    const main = { kind } as AnyCause;
    return findSymptoms({ ...run, main }, run.summary)!.failure;
  };
  const others = (["overwrite", "operations", "stale-read"] as const).map(
    failureWith,
  );
  assertEquals(
    others.map((other) =>
      isSameFailure(failureWith("overwrite"), other, "kind")
    ),
    [true, true, false],
  );
});
