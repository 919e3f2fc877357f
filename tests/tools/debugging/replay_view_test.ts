/** The lines and the conclusion of a replay, without a process. */
import { match } from "node:assert";
import { assert, assertEquals } from "@std/assert";
import type { Blame } from "../../../lib/testing/causes/pointers.ts";
import type {
  NodeScript,
  TimedMessage,
} from "../../../lib/tools/debugging/node_script.ts";
import {
  mayReplace,
  needsWatch,
} from "../../../lib/tools/debugging/recurrence.ts";
import type { ReplayEnd } from "../../../lib/tools/debugging/replay.ts";
import { ReplayView } from "../../../lib/tools/debugging/replay_view.ts";
import { upTo } from "../../support/explain/scripted_run.ts";
import { read, scriptOf, send } from "../../support/debugging/events.ts";

/** Gives a view all inputs of a script. After each, the node sends the messages that `answer` returns. */
function replay(
  script: NodeScript,
  answer: (index: number) => TimedMessage[] = () => [],
) {
  const lines: string[] = [];
  const view = new ReplayView(
    script,
    (line) => lines.push(line.trim().replace(/ +/g, " ")),
  );
  for (const [i, input] of script.inputs.entries()) {
    view.gave(input);
    for (const { src, dest, body } of answer(i)) {
      view.sent({ src, dest, body }, JSON.stringify({ src, dest, body }));
    }
  }
  return { view, lines };
}

function assertHasLines(lines: string[], wanted: string[]) {
  assertEquals(lines.filter((line) => wanted.includes(line)), wanted);
}

const ENDED = { isCancelled: false };
const NEW_RUN = "Only a new run can check a fix.";
const UNSURE = "This replay can't tell whether the failure would happen again.";
const MESSAGES = { symptom: { kind: "messages" } } as const;

Deno.test("replay view: the same marked reply repeats the run and its failure", () => {
  const { view, lines } = replay(
    scriptOf(read(0), MESSAGES),
    () => read(0).slice(1),
  );
  assertEquals(view.conclude(ENDED), true);
  assertEquals(lines, [
    "0.000 s operation 0: n0 got read from c1 <- the failing operation",
    "operation 0: n0 replied read_ok to c1 <- the failing operation",
    "Replies to clients: 1 as in the stored run, 0 different.",
    "The replay has repeated the run, and its failure: n0 sent the marked messages again.",
  ]);
});

Deno.test("replay view: a different set is described by the values that only one side has", () => {
  const { view, lines } = replay(
    scriptOf(read(0, { messages: [1, 2] }), MESSAGES),
    () => read(0, { messages: [2, 3] }).slice(1),
  );
  assertEquals(view.conclude(ENDED), false);
  match(
    lines[2] ?? "",
    /^DIFFERS: the stored reply is read_ok.*; only then: \[1\], only now: \[3\]$/,
  );
  assertEquals(lines.slice(3, 5), [
    "Replies to clients: 0 as in the stored run, 1 different. The first of these is for operation 0.",
    "The failure has not shown again with the same messages.",
  ]);
  match(lines[5] ?? "", /^Differences come from/);
  assertEquals(lines.slice(6), [NEW_RUN]);
});

Deno.test("replay view: a silence recurs only after a watch, and without a new type of message", () => {
  const [request, reply] = read(0);
  const linesAfter = (sent: TimedMessage[], wasWatched: boolean) => {
    const { view, lines } = replay(
      scriptOf([request], { symptom: { kind: "silence" } }),
      () => sent,
    );
    view.conclude(ENDED, { wasWatched });
    return lines;
  };
  assertEquals(linesAfter([], true).slice(1), [
    "As in the stored run, there was no reply to 1 request. The first is operation 0.",
    "Replies to clients: 0 as in the stored run, 0 different.",
    "The replay has repeated the run, and its failure: n0 did not answer the marked request within 6 s.",
  ]);
  assertEquals(
    [
      linesAfter([], false).at(-1),
      linesAfter([send(0, "n0", "n1", {})], true).at(-1),
    ],
    [UNSURE, UNSURE],
  );
  assertHasLines(linesAfter([reply], true), [
    "DIFFERS: the stored run has no reply",
    "The failure has not shown again.",
  ]);
});

Deno.test("replay view: a lost value is marked in any batch, and a further attempt ends the failure", () => {
  const gossip = (...values: number[]) =>
    send(1, "n0", "n1", { values }, { arrived: [], lost: "partition" });
  const script = scriptOf([read(0)[0], gossip(7)], {
    operations: [],
    messages: [1],
    symptom: { kind: "withheld", value: 7, dest: "n1" },
  });
  const linesAfter = (...sent: TimedMessage[]) => {
    const { view, lines } = replay(script, () => sent);
    view.conclude(ENDED, { wasWatched: true });
    return lines;
  };
  const once = linesAfter(gossip(8), gossip(7, 8), {
    ...gossip(7),
    dest: "n2",
  });
  assertEquals(
    once.slice(1, 4).map((line) => line.endsWith("<- the lost message")),
    [false, true, false],
  );
  match(
    once.at(-1) ?? "",
    /n0 sent no further message with 7 to n1 within 6 s\.$/,
  );
  assertEquals(linesAfter(gossip(7), gossip(7)).slice(-2), [
    "The failure has not shown again: n0 sent 7 to n1 more often than in the run.",
    NEW_RUN,
  ]);
  const [stored] = script.outputs;
  assert(stored);
  assertEquals(
    [gossip(7, 8), gossip(8)].map(({ body }) =>
      mayReplace(script, stored, body)
    ),
    [true, false],
  );
});

Deno.test("replay view: a crash recurs with the same error, apart from its numbers", () => {
  const linesAfter = (error: string) => {
    const { view, lines } = replay(
      scriptOf(read(0), { symptom: { kind: "crash", text: "panic: index 3" } }),
    );
    view.logged(error);
    assertEquals(
      view.conclude({ ...ENDED, exit: { code: 2, signal: null } }),
      false,
    );
    return lines;
  };
  assertHasLines(linesAfter("panic: index 4"), [
    "n0 exited with code 2 after message 0.",
    "Its log says: panic: index 4",
    "The replay has repeated the run, and its failure: n0 crashed in the same way.",
  ]);
  assertHasLines(linesAfter("panic: nil map"), [
    "The failure has not shown again.",
  ]);
});

Deno.test("replay view: after the wrong line, replies are not compared", () => {
  const [request, reply] = read(0);
  const script = scriptOf([request, {
    t: 1,
    e: "rejected",
    node: "n0",
    text: "oops",
  }], { symptom: { kind: "misprint", text: "oops" } });
  const { view, lines } = replay(script);
  assertEquals(view.hasMisprinted, false);
  view.misprinted("oops", "not JSON");
  view.sent(reply, JSON.stringify(reply));
  assertEquals([view.hasMisprinted, view.conclude(ENDED)], [true, false]);
  assertHasLines(lines, [
    "n0 printed oops",
    "That is not JSON.",
    "Not compared: the run ignored all output from the wrong line on.",
    "The failure has shown again: n0 printed the same wrong line.",
  ]);
});

Deno.test("replay view: a late message says what the node sent instead, and how long the replay waits", () => {
  const stored = send(5, "n0", "lin-kv", { type: "read" }, { m: 3 });
  const surplus = send(5, "n0", "lin-kv", { type: "cas" });
  const { view, lines } = replay(scriptOf([]));
  view.late(stored, surplus, 2600);
  view.late(stored, undefined, Infinity);
  view.conclude({
    ...ENDED,
    missing: stored,
    surplus,
    early: { ...surplus, m: 8 },
  });
  const place = "message 3: at 0.005 s, n0 sent read to lin-kv";
  assertEquals(lines, [
    `Waiting for ${place}.`,
    "This time, n0 sent cas to lin-kv, and the stored run has no reply to that here.",
    "The replay ends unless the message comes within 3 s (see --timeout).",
    `Waiting for ${place}.`,
    "Ctrl-C ends the replay.",
    `n0 has left the stored run at ${place}. This time, it did not.`,
    "n0 sent cas to lin-kv, and got no reply: the stored run has that request only later, as message 8, and a replay keeps the stored order.",
    "Replies to clients: 0 as in the stored run, 0 different.",
    NEW_RUN,
  ]);
});

Deno.test("replay view: after a replaced request, the same replies prove nothing", () => {
  const { view, lines } = replay(
    scriptOf(read(0), MESSAGES),
    () => read(0).slice(1),
  );
  for (const m of [3, 4]) view.replaced(send(5, "n0", "lin-kv", {}, { m }));
  view.conclude(ENDED);
  assertHasLines(lines, [
    "From message 3 on, n0 got stored replies to requests that had another content.",
    UNSURE,
    NEW_RUN,
  ]);
});

Deno.test("replay view: an interruption, or another node's failure, allows no claim", () => {
  const lastLines = (blame: Partial<Blame>, end: ReplayEnd) => {
    const { view, lines } = replay(
      scriptOf(read(0), blame),
      () => read(0).slice(1),
    );
    view.conclude(end);
    return lines.slice(3);
  };
  assertEquals(lastLines(MESSAGES, { isCancelled: true }), [
    "The replay was interrupted.",
  ]);
  assertEquals(lastLines({ ...MESSAGES, node: "n1" }, ENDED), [
    "The failure points to n1: replay that node.",
  ]);
});

Deno.test("replay: the node is watched after its last input unless its messages are the symptom", () => {
  assertEquals(
    [undefined, MESSAGES, { symptom: { kind: "silence" } } as const].map((
      blame,
    ) => needsWatch(scriptOf([], blame))),
    [false, false, true],
  );
});

Deno.test("folding: five inputs before the failure and two after it are shown, and gaps of up to 12 lines", () => {
  const shownWith = (count: number, op: number) => {
    const { view, lines } = replay(
      scriptOf(upTo(count).map((i) => read(i)[0]), {
        atMs: 10 * op,
        operations: [op],
      }),
    );
    view.note("end");
    return lines.map((line) =>
      /folded/.test(line) ? line : line.match(/operation (\d+)/)?.[1]
    );
  };
  const folded = "… 13 lines folded; --all prints them";
  assertEquals(shownWith(34, 18), [
    folded,
    ...upTo(8).map((i) => `${13 + i}`),
    folded,
    undefined,
  ]);
  assertEquals(shownWith(32, 17).length, 33);
});

Deno.test("folding: only 30 messages to peers are shown after one input", () => {
  const gossip = upTo(50).map(() => send(0, "n0", "n1", {}));
  const countWith = (blame?: Partial<Blame>) =>
    replay(scriptOf([read(0)[0]], blame), () => gossip).lines.length;
  assertEquals([countWith({}), countWith()], [31, 51]);
});

Deno.test("script: inputs are ordered by arrival and turn, and end at a rejected line", () => {
  const { inputs } = scriptOf([
    ...read(0),
    send(2, "n1", "n0", {}, { arrived: [5, 9], turn: 8 }),
    send(3, "n1", "n0", {}, { arrived: [5], turn: 7 }),
    send(4, "n1", "n0", {}, { arrived: [4, 10] }),
    { t: 6, e: "rejected", node: "n1", text: "oops" },
    { t: 9, e: "rejected", node: "n0", text: "oops" },
  ]);
  assertEquals(inputs.map(({ message }) => message.m), [0, 4, 3, 2, 2]);
});

Deno.test("script: after a crash, a peer's message waits for the node's first output", () => {
  const arrivalAfterCrashOf = (node: string) =>
    scriptOf([
      ...read(0),
      { t: 2, e: "fault", kind: "crash", node, until: 3 },
      send(4, "n1", "n0", {}),
      ...read(1),
    ]).inputs.map(({ message }) => message.src);
  assertEquals(
    [arrivalAfterCrashOf("n0"), arrivalAfterCrashOf("n1")],
    [["c1", "c1", "n1"], ["c1", "n1", "c1"]],
  );
});

Deno.test("replay view: logs and replaced requests are shown, but no log that repeats a message", () => {
  const { view, lines } = replay(scriptOf([]));
  view.logged("2026/12/01 00:00:00 hello");
  view.logged('Received {"src":"c1","dest":"n0","body":{"type":"read"}}');
  view.replaced(send(5, "n0", "lin-kv", { type: "read" }, { m: 3 }));
  view.misprinted("x".repeat(10_000), "not JSON");
  assertEquals(lines.map((line) => line.replace(/x{50,999}$/, "xxx")), [
    "n0 logged: hello",
    "That takes the place of message 3: at 0.005 s, n0 sent read to lin-kv.",
    "n0 printed xxx",
    "That is not JSON.",
  ]);
  assertEquals(view.conclude(ENDED), false);
});

Deno.test("replay view: each different reply is shown, and the first one is named", () => {
  const { view, lines } = replay(
    scriptOf([...read(0, { value: 1 }), ...read(1, { value: 1 })]),
    (op) => read(op, { value: 2 }).slice(1),
  );
  view.conclude(ENDED);
  assertEquals(lines.filter((line) => line.startsWith("DIFFERS")).length, 2);
  assertHasLines(lines, [
    "Replies to clients: 0 as in the stored run, 2 different. The first of these is for operation 0.",
  ]);
});

Deno.test("replay view: a request without a stored reply is named only if the replay differs", () => {
  const surplus = send(5, "n0", "lin-kv", { type: "cas" });
  const missing = send(5, "n0", "n1", {}, { m: 3 });
  const linesAfter = (end: Partial<ReplayEnd>) => {
    const { view, lines } = replay(scriptOf([]));
    view.conclude({ ...ENDED, ...end });
    return lines.filter((line) => !line.startsWith("Replies"));
  };
  const left =
    "n0 has left the stored run at message 3: at 0.005 s, n0 sent tell to n1. This time, it did not.";
  const unanswered =
    "n0 sent cas to lin-kv, and got no reply: a replay has only those of the stored run.";
  const interrupted = "The replay was interrupted.";
  const exit = { code: 1, signal: null };
  assertEquals(linesAfter({ surplus }), []);
  assertEquals(linesAfter({ missing, exit }), ["n0 exited with code 1.", left]);
  assertEquals(linesAfter({ missing, isCancelled: true }), [left, interrupted]);
  assertEquals(linesAfter({ missing, surplus, isCancelled: true }), [
    left,
    unanswered,
    NEW_RUN,
    interrupted,
  ]);
});
