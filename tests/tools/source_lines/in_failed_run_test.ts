/** The lines that a failed run gets from its repeat. */
import { assertEquals, assertThrows } from "@std/assert";
import type { SourceLines } from "../../../lib/tools/diagnosis/analysis/source_lines.ts";
import {
  inFailedRun,
  NO_LINES,
} from "../../../lib/tools/source_lines/in_failed_run.ts";
import type { Repeat } from "../../../lib/tools/source_lines/failed_repeat.ts";
import {
  chooseObservations,
  NoLines,
} from "../../../lib/tools/source_lines/repeat.ts";
import {
  BROADCAST,
  neverTells,
  observe,
} from "../../support/source_lines/observed.ts";

/** Returns a run in which some nodes send one message each. */
function run(senders: string[], fields = {}): Repeat {
  const messages = senders.map((src) => ({
    src,
    line: JSON.stringify({ src }),
  }));
  return {
    result: { messages },
    symptoms: {},
    notes: [],
    marks: [],
    ...fields,
  } as unknown as Repeat;
}

const stack = [{ file: "a.py", line: 1 }];
const senders = { stacks: [stack], byMessage: [0, undefined, undefined] };
const SEND = { role: "lost", src: "n2", stack } as const;
const unreleased = [{ node: "n0", stack }];
const carry = (first: Repeat, repeat: Repeat, lines: Partial<SourceLines>) =>
  inFailedRun(first, repeat, { lines: { ...NO_LINES, ...lines }, senders });

Deno.test("repeat: the same messages get their numbers in the failed run", () => {
  const found = carry(run(["n0", "n1", "n2"]), run(["n2", "n0", "n1"]), {
    sent: [{ ...SEND, m: 0 }, SEND],
  });
  assertEquals(found.lines.sent, [{ ...SEND, m: 2 }, SEND]);
  assertEquals(found.senders, {
    stacks: [stack],
    byMessage: [undefined, undefined, 0],
  });
});

Deno.test("repeat: after a wait for a lock, it adds only the lines that took the lock", () => {
  const first = run(["n0"], { symptoms: { waitsForLock: true } });
  assertEquals(carry(first, first, { sent: [SEND], unreleased }).lines, {
    ...NO_LINES,
    unreleased,
  });
});

Deno.test("repeat: after a wait for a lock, counts alone are worth showing another run", () => {
  const first = run(["n0"], { symptoms: { waitsForLock: true } });
  const margin = { node: "n0", isSinceRestart: false, files: [] };
  const found = inFailedRun(first, run(["n0", "n1"]), {
    lines: NO_LINES,
    senders,
    margin,
  });
  assertEquals([found.margin, found.lines.fromOtherRun], [margin, "all"]);
  assertEquals(carry(first, run(["n0", "n1"]), {}).other, undefined);
});

Deno.test("repeat: other messages replace the failed run's only if they have a place or an error", () => {
  const replaces = (lines: Partial<SourceLines>) =>
    carry(run(["n0"]), run(["n0", "n1"]), lines).other !== undefined;
  const uncaught = { node: "n0", text: "", stack };
  assertEquals([{}, { sent: [SEND] }, { uncaught }].map(replaces), [
    false,
    true,
    true,
  ]);
});

Deno.test("repeat: if it loses the proof of a cause, only a forgotten lock is kept", () => {
  const [first, other] = [
    run(["n0"], { notes: [{ label: "Seen" }, { label: "Cause" }] }),
    run(["n1"], { notes: [{ label: "Seen" }] }),
  ];
  assertThrows(
    () => carry(first, other, { sent: [SEND], unreleased: [] }),
    NoLines,
    "no-cause",
  );
  assertEquals(carry(first, other, { sent: [SEND], unreleased }), {
    lines: { ...NO_LINES, unreleased },
  });
  assertEquals(
    carry(first, { ...other, notes: first.notes }, { sent: [SEND] }).lines
      .fromOtherRun,
    "all",
  );
});

Deno.test("repeat: only a stuck node needs its stacks", async () => {
  const first = await observe(BROADCAST, neverTells);
  const wanted = (symptoms: object) =>
    Object.entries(
      chooseObservations({
        first: { ...first, symptoms: { failure: { kind: "" }, ...symptoms } },
      }),
    )
      .filter(([, isWanted]) => isWanted).map(([name]) => name);
  assertEquals(wanted({}), []);
  assertEquals(wanted({ keepsCallback: true }), []);
  assertEquals(wanted({ silent: "n0" }), ["isStuck", "mayWait"]);
});
