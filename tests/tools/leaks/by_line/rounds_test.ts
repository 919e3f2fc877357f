/** The requests and faults of each question, and the check of late replies. */
import { assertEquals } from "@std/assert";
import type { LeakLoad } from "../../../../lib/testing/maelstrom/workload.ts";
import {
  checkLateReplies,
  findDoubt,
} from "../../../../lib/tools/leaks/by_line/late_replies.ts";
import {
  controlsOf,
  firstRoundOf,
  lengthOf,
  roundOf,
  waitOf,
} from "../../../../lib/tools/leaks/by_line/rounds.ts";
import type { NoVerdict } from "../../../../lib/tools/leaks/verdict.ts";
import { lineSample } from "../../../support/leaks/made_up.ts";

const LOAD = {} as LeakLoad;
const BUSY = { loses: false, writesToAll: false, writes: 36, reads: 12 };
const HEALED = { loses: false, writes: 3 };

Deno.test("rounds: a healthy cluster and an outage get data once, then only reads, and have no control", () => {
  for (const question of ["healthy", "outage"] as const) {
    const loses = question === "outage";
    const round = roundOf(question, LOAD);
    assertEquals(
      [firstRoundOf(question), round, controlsOf(question, round)],
      [[{ loses, writes: 12 }], [{ loses, reads: 144 }], []],
    );
  }
});

Deno.test("rounds: a phase with loss is followed by a healed one, and its control loses nothing", () => {
  const round = roundOf("lost", LOAD);
  assertEquals(round, [{ ...BUSY, loses: true }, HEALED]);
  assertEquals(controlsOf("lost", round), [
    [BUSY, HEALED].map((phase) => ({ ...phase, replies: undefined })),
  ]);
  assertEquals(lengthOf(round), 6000);
  const [idempotent] = roundOf("lost", { ...LOAD, isIdempotent: true });
  assertEquals(idempotent?.writesToAll, true);
});

Deno.test("rounds: a wait keeps the losses, and has reads in every tenth round", () => {
  const wait = waitOf(21, roundOf("outage", LOAD));
  assertEquals(wait[1], [{ loses: true, reads: 0 }]);
  assertEquals(wait.flatMap(([phase], i) => phase?.reads ? i : []), [
    0,
    10,
    20,
  ]);
});

Deno.test("rounds: only late replies have a second control, in which they get lost", () => {
  for (const question of ["late", "repeated"] as const) {
    const round = roundOf(question, LOAD);
    assertEquals(round, [
      { ...BUSY, replies: question },
      { ...HEALED, releases: "all" },
    ]);
    const controls = controlsOf(question, round);
    const usual = [undefined, undefined];
    assertEquals(
      controls.map((control) => control.map(({ replies }) => replies)),
      question === "late" ? [usual, ["lost", undefined]] : [usual],
    );
  }
});

Deno.test("late replies: nodes that never reply to each other get no trial", async () => {
  const play = () => Promise.reject(new Error("no cluster may open"));
  assertEquals<unknown>(
    await checkLateReplies(undefined as never, [lineSample()], play),
    { count: 0 },
  );
});

Deno.test("late replies: an unfinished check replaces a pass only after an interruption, or during growth", () => {
  const cases = [
    ["interrupted", false, true],
    ["too-large", false, true],
    ["out-of-time", true, true],
    ["out-of-time", false, false],
    ["too-few", true, false],
  ] as const;
  for (const [reason, hasGrown, isDoubt] of cases) {
    const unchecked: NoVerdict = { verdict: "unknown", reason };
    assertEquals(
      findDoubt({ count: 1, unchecked, ...hasGrown ? { hasGrown } : {} }),
      isDoubt ? unchecked : undefined,
    );
  }
  assertEquals(findDoubt({ count: 1 }), undefined);
});
