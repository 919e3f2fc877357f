/** The explanations of wrong counts of pending callbacks, and the cases that right counts cover. */
import { assertEquals } from "@std/assert";
import type { SeenRpc } from "../../../lib/testing/checkers/callback_counts.ts";
import { checkCallbacks } from "../../../lib/testing/checkers/callbacks.ts";
import type { Finding } from "../../../lib/testing/checkers/history.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";
import {
  assertNoProblems,
  assertProblems,
  passTexts,
} from "../../support/checkers/problems.ts";

/** An operation that takes no time. */
type Timed = Step & { repliedAt?: number[] };

function count(atMs: number, result: number): Timed {
  return { f: "pending", result, invokedAt: atMs, completedAt: atMs };
}

/** Sends an RPC, whose `msg_id` is 100 more than the operation's index. */
function fire(atMs: number, result: number, ...repliedAt: number[]): Timed {
  return { ...count(atMs, result), f: "fire", repliedAt };
}

function check(steps: Timed[], nodeIds: string[] = [], graceMs = 0): Finding[] {
  const seen = new Map<number, SeenRpc>();
  for (const [i, { repliedAt }] of steps.entries()) {
    if (repliedAt) seen.set(i, { msgId: 100 + i, repliedAt });
  }
  return checkCallbacks(historyOf(steps), seen, nodeIds, graceMs);
}

/** Returns the first finding's text after its colon. */
function reason(...steps: Timed[]): string | undefined {
  return check(steps)[0]?.text.replace(/^.*?: /, "");
}

const removedAfter = (age: string) =>
  `a callback was removed after ${age} s or less, but none may expire before 2.0 s`;

Deno.test("callbacks: a count above the number of RPCs is named as such", () => {
  assertProblems(
    check([fire(0, 2)]),
    "callbacks: wrong-value, operations [0], values [2,1,1]",
    "n0 counts 2, but at most 1 RPC is pending: it counts more callbacks than it has sent RPCs",
  );
});

Deno.test("callbacks: of the answered RPCs, the earliest that must include a kept one are named", () => {
  assertProblems(
    check([fire(0, 1, 30), fire(1, 2, 20), fire(2, 3, 10), count(500, 2)]),
    "callbacks: kept-callback, operations [3], keys [102,101], values [2,0,0]",
    "n0 counts 2, but at most 0 RPCs are pending: answered RPCs are not removed",
  );
  assertEquals(
    reason(fire(0, 1), fire(1, 2, 10), count(4000, 1)),
    "it keeps answered or expired callbacks",
  );
});

Deno.test("callbacks: a slow reaper is shown by its first worst count", () => {
  assertProblems(
    check([
      fire(0, 1),
      fire(100, 2),
      count(3000, 2),
      count(3100, 2),
      count(3200, 2),
      count(4000, 0),
    ]),
    "callbacks: kept-callback, operations [3], keys [100], values [2,0,0]",
    "2 callbacks are still pending after 3.0 s: expired callbacks are removed too late",
  );
});

Deno.test("callbacks: a reaper has stopped if it has removed nothing for more than 4 s", () => {
  assertEquals(
    reason(fire(500, 1), count(4000, 1)),
    "expired callbacks are never removed, or only after more than 3.5 s",
  );
  const start = [fire(0, 1), count(3000, 0), fire(3500, 1)];
  assertEquals(
    reason(...start, count(7000, 1)),
    "expired callbacks are removed too late, or not at all",
  );
  assertEquals(
    reason(...start, count(7100, 1)),
    "reaping has stopped, as far as the test can see: it removed none in the last 4.1 s",
  );
});

Deno.test("callbacks: counts that are always 0, or that omit the new RPC, are told apart", () => {
  assertProblems(
    check([fire(0, 0)]),
    "callbacks: wrong-value, operations [0], values [0,1,1]",
    "n0 counts 0, but at least 1 RPC is pending: callbacks are not registered, or are removed at once",
  );
  assertEquals(
    reason(fire(0, 0), count(1, 1), fire(2, 1)),
    "'pending' must include the callback that the request has registered",
  );
  assertEquals(reason(fire(0, 1), fire(1, 1), fire(2, 1)), removedAfter("0.1"));
  // The first count shows that the node includes the new RPC.
  assertEquals(reason(fire(0, 1), fire(1, 1)), removedAfter("0.1"));
});

Deno.test("callbacks: an early removal is dated by the youngest missing callback", () => {
  assertEquals(
    reason(
      fire(0, 1),
      fire(300, 2),
      fire(600, 3),
      count(900, 2),
      count(1000, 1),
    ),
    removedAfter("0.7"),
  );
  assertEquals(reason(fire(0, 1), count(900, -1)), removedAfter("0.1"));
  assertEquals(reason(fire(0, 1), count(1994, 0)), removedAfter("2.0"));
  assertNoProblems(check([fire(0, 1), count(1995, 0)]));
});

Deno.test("callbacks: a clearly early removal is blamed on an earlier late or repeated reply", () => {
  const after = (replies: number[], atMs = 4500) =>
    reason(fire(0, 1, ...replies), fire(4000, 1), count(atMs, 0));
  const blamed =
    "a late or repeated reply lowers the count, although its callback has gone";
  assertEquals([after([10, 20]), after([1996])], [blamed, blamed]);
  assertEquals(after([1995]), removedAfter("0.5"));
  assertEquals(after([10, 4500]), removedAfter("0.5"));
  assertEquals(after([10, 20], 5700), removedAfter("1.7"));
});

Deno.test("callbacks: an RPC or a reply that overlaps a count may or may not be included", () => {
  for (const result of [0, 1]) {
    assertNoProblems(
      check([{ ...fire(0, 1), completedAt: 6 }, count(5, result)]),
    );
    assertNoProblems(check([fire(0, 1, 5), count(5, result)]));
  }
  assertEquals(reason(fire(5, 1), count(5, 0)), removedAfter("0.1"));
  assertNoProblems(check([fire(0, 1), count(3099, 1)], [], 100));
});

Deno.test("callbacks: every request needs an answer, but a full node may refuse an RPC", () => {
  const refusal = { status: "fail", code: 11, error: "11: full" } as const;
  assertEquals(
    passTexts(check([{ f: "fire", ...refusal }]))[0],
    "callbacks: 0 RPCs",
  );
  assertProblems(
    check([{ f: "pending", ...refusal }]),
    "callbacks: unavailable, operations [0]",
    'n0 answered "pending" in operation 0 with error 11: full',
  );
  assertEquals(
    check([{ f: "fire", ...refusal, code: 12 }])[0]?.kind,
    "unavailable",
  );
  assertProblems(
    check([{ f: "fire", status: "info", unanswered: "timeout" }]),
    "callbacks: no-progress, operations [0]",
    'n0 did not answer "fire" in operation 0 in time',
  );
});

Deno.test("callbacks: each RPC must be sent, with a msg_id of its own", () => {
  assertProblems(
    check([{ f: "fire", result: 1 }]),
    "callbacks: missing-values, operations [0]",
    "n0 acknowledged send_fire_forget, but never sent the payload to its target",
  );
  for (const second of [7, undefined]) {
    const seen = new Map(
      [7, second].map((msgId, i) => [i, { msgId, repliedAt: [] }]),
    );
    assertProblems(
      checkCallbacks(historyOf([fire(0, 1), fire(1, 2)]), seen, []),
      "callbacks: wrong-value, operations [1]",
      "n0 sent an RPC without a msg_id of its own, so no reply can find its callback",
    );
  }
});

Deno.test("callbacks: each node needs a final count after one of its RPCs has expired", () => {
  const final = { ...count(3000, 0), final: true };
  const untested = (
    node: string,
  ) => [
    "proof (unknown): unchecked",
    `${node} lost no RPC, so its reaper was not tested. It needs more requests: raise --time-limit, --rate or --concurrency`,
  ];
  assertProblems(check([fire(0, 1), final], ["n0", "n1"]), ...untested("n1"));
  assertProblems(
    check([fire(0, 1), count(3000, 0)], ["n0"]),
    ...untested("n0"),
  );
  assertProblems(check([fire(0, 1, 5), final], ["n0"]), ...untested("n0"));
});

Deno.test("callbacks: a pass lists the cases that no count has covered", () => {
  const missing = (...steps: Timed[]) =>
    passTexts(check(steps).filter(({ kind }) => kind === "unchecked"));
  const covered = (...steps: Timed[]) =>
    missing().filter((text) => !missing(...steps).includes(text));
  assertEquals(
    covered(fire(0, 1), count(1700, 1), { ...count(3000, 0), final: true }),
    [],
  );
  assertEquals(covered(fire(0, 1), count(1701, 1)), [
    "proof: whether callbacks stay for 2 s",
  ]);
  assertEquals(covered(fire(0, 1), count(3000, 0)), [
    "proof: whether callbacks always go within 3 s",
  ]);
  assertEquals(covered(fire(0, 1, 5), count(1994, 0)), [
    "proof: whether a reply removes its callback",
  ]);
  assertEquals(covered(fire(0, 1, 5), count(1995, 0)), []);
  assertEquals(covered(fire(0, 1, 3000), count(3000, 0)), []);
  assertEquals(covered(fire(0, 1, 3001), fire(1, 2, 5, 6), count(4000, 0)), [
    "proof: late replies",
    "proof: repeated replies",
  ]);
});

Deno.test("callbacks: a count includes its own RPC, but no later one, and none of another node", () => {
  assertEquals(check([{ ...fire(0, 0), completedAt: 1 }])[0]?.values, [
    0,
    1,
    1,
  ]);
  assertEquals(check([count(0, 1), fire(1, 1)])[0]?.values, [1, 0, 0]);
  assertNoProblems(check([fire(0, 1), { ...count(1, 0), node: "n1" }]));
});

Deno.test("callbacks: each wrong count has the mistake that its words describe", () => {
  const runs: Record<string, Timed[]> = {
    "unregistered": [fire(0, 0)],
    "omits-own": [fire(0, 0), fire(1, 1)],
    "overcounts": [fire(0, 2)],
    "expires-early": [fire(0, 1), count(500, 0)],
    "extra-reply": [fire(0, 1, 10, 20), fire(1, 2), count(500, 0)],
    "keeps-answered": [fire(0, 1, 10), count(500, 1)],
    "keeps-some": [fire(0, 1), fire(1, 2, 10), count(4000, 1)],
    "never-reaps": [fire(0, 1), count(4000, 1)],
    "reaps-late": [fire(0, 1), count(4000, 1), count(5000, 0)],
    "stops-reaping": [
      fire(0, 1),
      count(3100, 0),
      fire(3200, 1),
      count(9000, 1),
    ],
  };
  assertEquals(
    Object.values(runs).map((steps) => `${check(steps)[0]?.mistake}`),
    Object.keys(runs),
  );
});

Deno.test("callbacks: one repeated reply doesn't explain two missing callbacks", () => {
  const steps = [fire(0, 1, 10, 20), fire(1, 2), fire(2, 3), count(500, 0)];
  assertEquals(check(steps)[0]?.mistake, "expires-early");
});

Deno.test("callbacks: a reaper isn't said to have stopped if a reply may have hidden its work", () => {
  const steps = (
    ms: number,
  ) => [
    fire(0, 1),
    fire(10, 2, 20),
    count(500, 1),
    count(3100, 0),
    fire(3200, 1),
    fire(3300, 2, ms),
    count(9000, 1),
  ];
  assertEquals([4000, 5500, 6400].map((ms) => check(steps(ms))[0]?.mistake), [
    "stops-reaping",
    "reaps-late",
    "stops-reaping",
  ]);
});
