/** The checks of the events inside a node: calls, timestamps and reported numbers. */
import { assertEquals, assertMatch } from "@std/assert";
import type { SeenRpc } from "../../../lib/testing/checkers/callback_counts.ts";
import type {
  Argument,
  CallbackEvent,
} from "../../../lib/testing/checkers/callback_events.ts";
import { checkCallbacks } from "../../../lib/testing/checkers/callbacks.ts";
import type { Finding } from "../../../lib/testing/checkers/history.ts";
import { checkReportedNumber } from "../../../lib/testing/checkers/callback_scans.ts";
import { historyOf } from "../../support/checkers/history.ts";

/** An RPC. Its `msg_id` is 100 more than its position. */
interface Sent {
  atMs?: number;
  /** The delay of its reply. */
  replyMs?: number;
  isRefused?: boolean;
  isUnwatched?: boolean;
  oldestId?: number;
  /** RPCs with the same number share their callback. */
  callback?: number;
  /** The age and the arguments of each call. The nth call comes from line n. */
  calls: [ageMs: number, ...Argument[]][];
}

interface Setting {
  countsMs?: number[];
  graceMs?: number;
  events?: CallbackEvent[];
  /** Whether the callbacks may be called for other reasons, too. */
  hasOtherUses?: boolean;
  /** Whether the calls are lines of the log. */
  isLogged?: boolean;
  /** The time of a last RPC, which is answered at once. It shows that no call is under way. */
  witnessMs?: number | null;
}

/** The node's clock is this far ahead of the history's. */
const NODE_CLOCK_MS = 50_000;
const ERROR = { type: "error" };
const UNKNOWN = {};
const ok = (echo: number) => ({ type: "echo_ok", echo });
const lineOf = (line: number) => ({ file: "/a.py", line, name: "f" });
const EXPIRED: Sent = { calls: [[2400, null]] };
/** This must be the first RPC. */
const ANSWERED: Sent = { replyMs: 700, calls: [[700, ok(0)]] };

/** Checks a node whose counts are right. It removes a callback with its reply, or after 2.4 s. */
function check(
  sent: Sent[],
  setting: Setting = {},
): Finding[] {
  const { countsMs = [4000, 8000], graceMs = 0, events: more = [] } = setting;
  const { witnessMs = countsMs.at(-1)!, hasOtherUses, isLogged } = setting;
  const rpcs: Sent[] = witnessMs === null ? sent : [...sent, {
    atMs: witnessMs,
    replyMs: 0,
    calls: [[0, UNKNOWN]],
    callback: sent.at(-1)?.callback ?? sent.length,
  }];
  const pendingAt = (ms: number) =>
    rpcs.filter(({ atMs = 0, replyMs = Infinity }) =>
      atMs <= ms && ms < atMs + Math.min(replyMs, 2400)
    ).length;
  const step = (f: string, ms: number) => ({
    f,
    result: pendingAt(ms),
    invokedAt: ms,
    completedAt: ms,
  });
  const history = historyOf([
    ...rpcs.map(({ atMs = 0 }) => step("fire", atMs)),
    ...countsMs.map((ms) => step("pending", ms)),
  ]).sort((a, b) => a.invokedAt - b.invokedAt);
  const seen = new Map<number, SeenRpc>();
  const events = [...more];
  for (const [operation, rpc] of rpcs.entries()) {
    const { atMs = 0, replyMs, isRefused = false, oldestId = null } = rpc;
    const repliedAt = replyMs === undefined ? [] : [atMs + replyMs];
    seen.set(operation, { msgId: 100 + operation, repliedAt, isRefused });
    if (rpc.isUnwatched) continue;
    const { callback = operation } = rpc;
    if (isLogged) {
      events.push(...rpc.calls.map(([ageMs]) => ({
        kind: "logged-call" as const,
        node: "n0",
        msgId: 100 + operation,
        atMs: atMs + ageMs,
      })));
      continue;
    }
    const startMs = NODE_CLOCK_MS + atMs;
    events.push({ kind: "rpc", operation, callback, atMs: startMs, oldestId });
    for (const [i, [ageMs, ...given]] of rpc.calls.entries()) {
      events.push({
        kind: "call",
        callback,
        atMs: startMs + ageMs,
        arguments: given,
        place: lineOf(i + 1),
        isExclusive: !hasOtherUses,
      });
    }
  }
  const [counts, ...others] = checkCallbacks(
    history,
    seen,
    [],
    graceMs,
    events,
  );
  assertEquals(counts?.outcome, "pass", counts?.text);
  return [...others, ...checkReportedNumber(events)];
}

function failure(rpcs: Sent[], setting?: Setting): Finding | undefined {
  return check(rpcs, setting).find(({ outcome }) => outcome === "fail");
}

function mistake(rpc: Sent, setting?: Setting): string | undefined {
  return failure([rpc], setting)?.mistake;
}

function outcomeOf(
  name: string,
  rpcs: Sent[],
  setting?: Setting,
): string | undefined {
  return check(rpcs, setting).find(({ check }) => check === name)?.outcome;
}

/** Returns the check that says how far the calls are proven, or their mistake. */
function verdict(rpcs: Sent[], setting?: Setting): string | undefined {
  const [finding] = check(rpcs, setting);
  return finding?.mistake ?? finding?.check;
}

Deno.test("calls: a pass needs a call of every callback", () => {
  assertEquals(verdict([ANSWERED, EXPIRED]), "calls");
  assertEquals(
    verdict([ANSWERED, { isUnwatched: true, calls: [] }]),
    "unseen-calls",
  );
  assertEquals(verdict([ANSWERED, { atMs: 5000, calls: [] }]), "awaited-calls");
});

Deno.test("calls: a missing call counts only if the watch still worked when it was due", () =>
  assertEquals(verdict([{ calls: [] }], { witnessMs: null }), "awaited-calls"));

Deno.test("calls: a missing call names its RPC, and the method that should have made it", () => {
  const events: CallbackEvent[] = [
    { kind: "reaper", place: lineOf(30) },
    { kind: "reply-handler", place: lineOf(20) },
  ];
  const describe = (rpc: Sent) => {
    const { mistake, places, keys, nodes } = failure([ANSWERED, rpc], {
      events,
    })!;
    assertEquals([nodes, keys], [["n0"], [101]]);
    return [mistake, places];
  };
  assertEquals(describe({ calls: [] }), ["uncalled-on-timeout", [lineOf(30)]]);
  assertEquals(describe({ replyMs: 1900, calls: [] }), ["uncalled-on-reply", [
    lineOf(20),
  ]]);
  assertEquals(describe({ replyMs: 2100, calls: [] }), [
    "uncalled-on-late-reply",
    [lineOf(20), lineOf(30)],
  ]);
});

Deno.test("calls: of several missing calls, the clearest one is shown", () => {
  const [late, answered, lost] = [
    { replyMs: 2100, calls: [] },
    { replyMs: 10, calls: [] },
    { calls: [] },
  ];
  assertEquals(failure([late, answered, lost])?.keys, [102]);
  assertEquals(failure([late, answered])?.keys, [101]);
});

Deno.test("calls: no method is blamed if two classes have one, but two nodes may report the same", () => {
  const placesWith = (line: number) => {
    const events = [30, line].map((line) => ({
      kind: "reaper" as const,
      place: lineOf(line),
    }));
    return failure([{ calls: [] }], { events })?.places;
  };
  assertEquals([placesWith(30), placesWith(50)], [[lineOf(30)], []]);
});

Deno.test("calls: a node gets time to call a callback that it has removed", () => {
  const uncalled = { calls: [] };
  assertEquals(mistake(uncalled, { countsMs: [4000] }), undefined);
  assertEquals(mistake(uncalled, { countsMs: [4000, 4200] }), undefined);
  assertEquals(mistake(uncalled, { countsMs: [2900, 8000] }), undefined);
  assertEquals(
    mistake(uncalled, { countsMs: [4000, 5200], graceMs: 500 }),
    undefined,
  );
  assertEquals(
    mistake(uncalled, { countsMs: [4000, 5200] }),
    "uncalled-on-timeout",
  );
});

Deno.test("calls: a second call fails, with the times and the lines of both", () => {
  const twice = failure([{
    replyMs: 700,
    calls: [[700, ok(0)], [2400, null]],
  }]);
  assertEquals(
    [twice?.mistake, twice?.text, twice?.places],
    [
      "called-twice",
      "n0 called the callback of the RPC with the 'msg_id' 100 twice: after 0.7 s, and again after 2.4 s",
      [lineOf(2), lineOf(1)],
    ],
  );
  const thrice = failure([{
    calls: [[2000, null], [2500, null], [3000, null]],
  }]);
  assertEquals(thrice?.text.includes(" 3 times: "), true);
});

Deno.test("calls: a timeout may have any form, but must not come early or look like a success", () => {
  for (
    const given of [
      [null],
      [ERROR],
      [UNKNOWN],
      [],
      [null, UNKNOWN],
      [{
        type: "timeout",
      }],
    ]
  ) {
    assertEquals(mistake({ calls: [[2000, ...given]] }), undefined);
    assertEquals(mistake({ calls: [[1900, ...given]] }), "called-early");
  }
  assertEquals(
    mistake({ calls: [[2400, { type: "echo_ok" }]] }),
    "wrong-argument",
  );
});

Deno.test("calls: an answered callback gets its own reply, in any form", () => {
  const answered = (...given: Argument[]) =>
    mistake({ replyMs: 700, calls: [[700, ...given]] });
  for (
    const given of [
      [ok(0)],
      [UNKNOWN],
      [null, ok(0)],
      [{
        type: "echo_ok",
        echo: null,
      }],
    ]
  ) {
    assertEquals(answered(...given), undefined);
  }
  for (const given of [[ok(5)], [null], [ERROR], []]) {
    assertEquals(answered(...given), "wrong-argument");
  }
});

Deno.test("calls: a refusal may become any error, but no success", () => {
  const refused = (given: Argument) =>
    mistake({ replyMs: 700, isRefused: true, calls: [[700, given]] });
  assertEquals([ERROR, null, UNKNOWN, ok(0)].map(refused), [
    undefined,
    undefined,
    undefined,
    "wrong-argument",
  ]);
});

Deno.test("calls: a reply that meets the reaper may win or lose", () => {
  for (const given of [ok(0), null]) {
    assertEquals(mistake({ replyMs: 2200, calls: [[2200, given]] }), undefined);
  }
});

Deno.test("calls: a callback must be called soon after the first count that follows its deadline", () => {
  const calledAfter = (ageMs: number, setting?: Setting) =>
    mistake({ calls: [[ageMs, null]] }, setting);
  assertEquals(
    [calledAfter(4900), calledAfter(5100)],
    [undefined, "called-late"],
  );
  assertEquals(calledAfter(5100, { graceMs: 500 }), undefined);
  assertEquals(calledAfter(8000, { countsMs: [8000] }), undefined);
});

Deno.test("calls: a caught error explains what a scan has left undone, but no other mistake", () => {
  const events: CallbackEvent[] = [{
    kind: "caught-error",
    text: "KeyError:\n4",
    place: lineOf(9),
  }];
  const undone = failure([{ calls: [] }], { events });
  assertEquals(
    [undone?.mistake, undone?.detail, undone?.places],
    ["scan-fails", "KeyError: 4", [lineOf(9)]],
  );
  assertEquals(
    mistake({ replyMs: 10, calls: [] }, { events }),
    "uncalled-on-reply",
  );
  assertEquals(mistake(EXPIRED, { events }), undefined);
});

function sharing(...rpcs: Sent[]): Sent[] {
  return rpcs.map((rpc) => ({ ...rpc, callback: 0 }));
}
const UNCALLED: Sent = { calls: [] };
const TWICE: Sent = { calls: [[2400, null], [2500, null]] };
const OPAQUE: Sent = { replyMs: 700, calls: [[700, UNKNOWN]] };

Deno.test("shared callback: the totals must agree", () => {
  const textOf = (...rpcs: Sent[]) => failure(sharing(...rpcs))?.text;
  assertEquals(verdict(sharing(ANSWERED, OPAQUE, EXPIRED, EXPIRED)), "calls");
  assertEquals(
    textOf(ANSWERED, EXPIRED, UNCALLED),
    "n0 called the callbacks of 4 RPCs only 3 times",
  );
  assertEquals(
    textOf(ANSWERED, EXPIRED, TWICE),
    "n0 called the callbacks of 4 RPCs 5 times",
  );
});

Deno.test("shared callback: an RPC is named only if the replies rule out the others", () => {
  const keysOf = (...rpcs: Sent[]) =>
    // The last RPC keeps the witness apart.
    failure([...sharing(...rpcs), EXPIRED])?.keys;
  const refusal = { type: "error", code: 10, inReplyTo: 101 };
  const refused: Sent = { replyMs: 5, isRefused: true, calls: [[5, refusal]] };
  assertEquals(keysOf(ANSWERED, refused, UNCALLED), [102]);
  assertEquals(keysOf(ANSWERED, EXPIRED, { replyMs: 5, calls: [] }), [102]);
  assertEquals(keysOf(ANSWERED, OPAQUE, UNCALLED), []);
  assertEquals(keysOf(EXPIRED, UNCALLED), []);
  assertEquals(keysOf(ANSWERED, TWICE), []);
  const repeated: Sent = { replyMs: 5, calls: [[5, ok(0)], [9, ok(0)]] };
  assertEquals(keysOf(repeated, EXPIRED), [100]);
});

Deno.test("shared callback: each call needs an RPC that explains its time and its argument", () => {
  const verdictWith = (rpc: Sent) => verdict(sharing(OPAQUE, rpc, EXPIRED));
  assertEquals(verdictWith({ calls: [[1900, UNKNOWN]] }), "called-early");
  assertEquals(
    verdict(sharing(EXPIRED, { calls: [[5100, null]] })),
    "called-late",
  );
  assertEquals(
    verdictWith({ replyMs: 5, calls: [[5, null]] }),
    "wrong-argument",
  );
  assertEquals(verdictWith({ calls: [[2400, ok(77)]] }), "wrong-argument");
});

Deno.test("calls: a function with other uses can have too few calls, but not too many", () => {
  const setting = { hasOtherUses: true };
  const verdictWith = (rpc: Sent) => verdict(sharing(EXPIRED, rpc), setting);
  assertEquals(verdictWith(EXPIRED), "calls");
  assertEquals(verdictWith(TWICE), "surplus-calls");
  assertEquals(check(sharing(EXPIRED, TWICE), setting)[0]?.values, [3, 4]);
  assertEquals(verdictWith({ calls: [[100, null]] }), "unseen-calls");
  assertEquals(verdictWith({ calls: [[5100, null]] }), "unseen-calls");
  assertEquals(verdictWith(UNCALLED), "uncalled-on-late-reply");
  assertEquals(
    verdict([TWICE, { ...UNCALLED, isUnwatched: true }]),
    "unseen-calls",
  );
});

const LOGGED = { isLogged: true };
const times = (count: number, rpc: Sent): Sent[] => Array(count).fill(rpc);

Deno.test("logged calls: a line may come late, but not early or twice", () => {
  const verdictWith = (rpc: Sent) => verdict([OPAQUE, rpc], LOGGED);
  assertEquals(verdictWith({ calls: [[7000]] }), "calls");
  assertEquals(verdictWith({ calls: [[1900]] }), "called-early");
  assertEquals(verdictWith(TWICE), "called-twice");
});

Deno.test("logged calls: a line doesn't excuse a mistake that Gyre has watched", () => {
  const line = {
    kind: "logged-call",
    node: "n0",
    msgId: 100,
    atMs: 2400,
  } as const;
  assertEquals(mistake(TWICE, { events: [line] }), "called-twice");
});

Deno.test("logged calls: a log that repeats every line proves nothing", () => {
  const answered: Sent = { replyMs: 5, calls: [[5], [5]] };
  const expired: Sent = { calls: [[2400], [2400]] };
  const setting = { ...LOGGED, witnessMs: null };
  assertEquals(verdict([answered, expired], setting), "repeated-calls");
  assertMatch(
    failure([answered, EXPIRED], LOGGED)!.text,
    /twice: .*, according to its log$/,
  );
});

Deno.test("logged calls: a run fails if three RPCs of one outcome, and only those, lack their lines", () => {
  const silent: Sent = { replyMs: 5, calls: [] };
  assertEquals(
    failure([OPAQUE, ...times(3, UNCALLED)], LOGGED)?.text,
    `n0 removed the callback of the RPC with the 'msg_id' 101, but never called it: its log has no "gyre-callback(101)"`,
  );
  assertEquals(
    verdict([EXPIRED, ...times(3, silent)], LOGGED),
    "uncalled-on-reply",
  );
  for (
    const rpcs of [
      times(2, UNCALLED),
      [...times(3, UNCALLED), EXPIRED],
      [...times(3, UNCALLED), silent],
      [UNCALLED, TWICE],
    ]
  ) {
    const [{ check: name, keys } = {}] = check(rpcs, LOGGED);
    assertEquals([name, keys], ["unlogged-calls", [100]]);
  }
});

Deno.test("logged calls: no line is missed before the line of a later RPC has come", () => {
  const setting = { ...LOGGED, witnessMs: null };
  const [finding] = check([OPAQUE, ...times(3, UNCALLED)], setting);
  assertEquals([finding?.check, finding?.keys], ["unlogged-calls", undefined]);
});

Deno.test("logged calls: a line counts only for the node that logged it", () => {
  const events: CallbackEvent[] = [
    { kind: "logged-call", node: "n1", msgId: 100, atMs: 2400 },
  ];
  assertEquals(verdict([EXPIRED], { ...LOGGED, events }), "calls");
});

Deno.test("timestamps: an entry may stay for as long as its callback does", () => {
  const sightings = [100, 4000].map((atMs) => ({
    ...EXPIRED,
    atMs,
    oldestId: 100,
  }));
  assertEquals(
    failure([{ calls: [[4200, null]] }, ...sightings], {
      countsMs: [3400, 9000],
    }),
    undefined,
  );
});

Deno.test("timestamps: an entry fails if it is still there after a count that follows its deadline", () => {
  const seenAt = (atMs: number, oldestId: number): Sent => ({
    ...EXPIRED,
    atMs,
    oldestId,
  });
  const found = (later: Sent[], graceMs = 0) =>
    failure([EXPIRED, ...later], { countsMs: [3400, 9000], graceMs });
  assertEquals(
    found([seenAt(100, 100), seenAt(4000, 100)])?.text,
    "n0 had sent the RPC with the 'msg_id' 100, and its entry in 'callback_times' was still there after 4.0 s",
  );
  assertEquals(found([seenAt(100, 100), seenAt(4000, 100)], 500), undefined);
  // No input came between the deadline and the last sighting.
  assertEquals(found([seenAt(100, 100), seenAt(3300, 100)]), undefined);
  // The table has keys of its own, which equal an old msg_id for a moment.
  assertEquals(found([seenAt(3500, 100), seenAt(4000, 100)]), undefined);
});

/** Returns the events of scans that have each called two callbacks. */
function scans(...results: number[]): Setting {
  const events = results.map((result, i) => ({
    kind: "scan" as const,
    result,
    calls: 2,
    allCalls: 2 * i + 2,
  }));
  return { events };
}

Deno.test("reported number: a scan returns its own number or a running total", () => {
  const outcomes = [scans(), scans(2, 2), scans(2, 4), scans(2, 4, 2)].map((
    setting,
  ) => outcomeOf("reported-number", [ANSWERED, EXPIRED], setting));
  assertEquals(outcomes, [undefined, "pass", "pass", "fail"]);
  assertEquals(
    failure([EXPIRED], scans(2, 0))?.text,
    "reap_expired_callbacks returned 0, but it had called 2 callbacks",
  );
});
