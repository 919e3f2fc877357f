/** Checks the claims about broken rules of Raft in scripted runs, and in random runs of a model. */
import { assertEquals } from "@std/assert";
import { ALL_RULES } from "../../../lib/testing/causes/rules/programs.ts";
import { findBrokenRule } from "../../../lib/testing/causes/detectors/raft/find_broken_rule.ts";
import { createSubject } from "../../../lib/testing/causes/messages/subject.ts";
import type { MessageTable } from "../../../lib/testing/causes/messages/table.ts";
import { causeNotes } from "../../../lib/tools/diagnosis/notes.ts";
import type { StoredEvent } from "../../../lib/tools/report/store/messages_file.ts";
import { byForm } from "../../support/form.ts";
import { BREACHES } from "../../support/explain/raft_breaches.ts";
import { MISTAKES, PLAIN, playRaft } from "../../support/explain/raft_model.ts";
import { playScript } from "../../support/explain/raft_run.ts";
import { auditClaims, blankRun, reached } from "./audit.ts";
import { verdictOn } from "./check.ts";
import { KINDS_OF_RAFT } from "./coverage.ts";
import { type Run, runOf } from "./run.ts";

const RUNS = byForm(4, 200);

function toRun({ messages, faults, internalIds }: MessageTable): Run {
  const sends = messages.map(({ m, src, dest, body, sentMs, arrivedMs }) => (
    { e: "send", m, src, dest, body, t: sentMs, arrived: [arrivedMs] }
  ));
  const crashes = faults.map(({ kind, node, fromMs }) => (
    { e: "fault", kind, node, t: fromMs }
  ));
  const events = [...sends, ...crashes] as StoredEvent[];
  return runOf(blankRun().results, { nodes: [...internalIds] }, events);
}

/** Returns the false claims about the first broken rule of a run. */
function audit(table: MessageTable): string[] {
  const cause = findBrokenRule(table);
  if (cause === undefined) return [];
  const run = toRun(table);
  const story = {
    ...run.story,
    opening: [],
    caveats: [],
    remarks: [],
    notes: causeNotes(cause),
  };
  const marks = ALL_RULES[cause.kind].marks(cause, createSubject(table));
  const labels = marks.flatMap(({ m, role, labels }) =>
    labels.map((label) => ({ ...label, mark: { m, role } }))
  );
  for (const { kind } of labels) reached.add(kind);
  const falseLabels = labels.filter((one) => verdictOn(one, run) !== "true");
  return [
    ...auditClaims({ ...run, story }),
    ...falseLabels.map(({ text }) => text),
  ];
}

Deno.test("the claims about broken rules of Raft are true", () => {
  for (const [name, { script }] of Object.entries(BREACHES)) {
    assertEquals(audit(playScript(script).table()), [], name);
  }
  for (const mistake of MISTAKES) {
    for (let seed = 0; seed < RUNS; seed++) {
      const variant = { ...PLAIN, batchSize: seed % 2 === 0 ? 1 : Infinity };
      const table = playRaft(seed, variant, (fields) => fields, mistake);
      assertEquals(audit(table), [], `${mistake}, run ${seed}`);
    }
  }
  assertEquals(KINDS_OF_RAFT.filter((kind) => !reached.has(kind)), []);
});
