import { assert, assertEquals } from "@std/assert";
import {
  findProgramFlood,
  findSimulatedFlood,
} from "../../../../lib/testing/causes/detectors/storm.ts";
import {
  findSimulatedLoop,
  LoopFinder,
} from "../../../../lib/testing/causes/detectors/simulated_loop.ts";
import { toExactContentKey } from "../../../../lib/testing/causes/messages/relevance.ts";
import { timeOut } from "../../../support/explain/timeout.ts";
import {
  errorBody,
  play,
  present,
  Run,
  tell,
  upTo,
} from "../../../support/explain/scripted_run.ts";

/** Lets n0 send `count` messages, of which `kinds` are different. */
function flood(run: Run, count: number, { kinds = 1, everyMs = 0 } = {}): Run {
  for (const i of upTo(count)) {
    run.wait(everyMs).send("n0", "n1", { a: 1 + i % kinds });
  }
  return run;
}

/** Returns a run with one request, which has follow-ups at the other nodes. */
function serve(nodeCount: number): Run {
  const run = play((run) => run.operation({ f: "read" }));
  for (const i of upTo(nodeCount)) {
    run.operation({ f: "read", node: `n${i}`, follows: 0 });
  }
  return run;
}

const find = (run: Run, problem = {}) =>
  findSimulatedFlood(run.subject(problem));
const AGAIN = "tell (same-again: the same again)";

Deno.test("a storm needs 100 messages per request", () => {
  const subject = flood(serve(1), 100).subject();
  assertEquals(present(findProgramFlood(subject), subject), {
    words:
      'The nodes sent 100 messages per request. n0 sent the same "tell" to n1 at least 100 times',
    marks: [`evidence: n0>n1 ${AGAIN}`, `evidence: n0>n1 ${AGAIN}`],
    blame: { atMs: 2, filter: { types: ["tell"], fromMs: 2 } },
  });
  assert(!find(flood(serve(1), 99)));
});

Deno.test("many messages are a storm if they repeat, exceed ten per pair of nodes, or prevent the final read", () => {
  assertEquals(
    [19, 20].filter((kinds) => find(flood(serve(4), 100, { kinds }))),
    [19],
  );
  const distinct = (count: number) => flood(serve(4), count, { kinds: count });
  assertEquals(
    tell(find(distinct(161))),
    "The nodes sent 161 messages per request",
  );
  assert(!find(distinct(160)));
  assert(find(distinct(160), { kind: "no-final-read" }));
});

Deno.test("before the first request, a storm needs a repeated message", () => {
  assertEquals(
    tell(find(flood(new Run(), 100, { kinds: 99 }))),
    'n0 sent the same "tell" to n1 at least 2 times',
  );
  assert(!find(flood(new Run(), 100, { kinds: 100 })));
});

Deno.test("a failing request counts twice, and can explain a timeout", () => {
  const withFailures = (count: number) =>
    findSimulatedFlood(timeOut((run) => {
      flood(run, 60);
      upTo(count).forEach(() => run.call("n0", "n1", { a: 1 }, errorBody(11)));
    }));
  assertEquals(withFailures(31)?.messages.map(({ body }) => body.type), [
    "tell",
    "error",
    "tell",
    "error",
  ]);
  assert(!withFailures(29));
});

Deno.test("other storms explain a timeout only if the node has over 200 messages in a second", () => {
  const withOneMore = (ms: number, dest: string) =>
    findSimulatedFlood(
      timeOut((run) => flood(run, 200).wait(ms).send("n2", dest)),
    );
  assert(withOneMore(1000, "n0"));
  assert(!withOneMore(1001, "n0"));
  assert(!withOneMore(1000, "n1"));
});

Deno.test("replies are the storm if there are more than two for each other message", () => {
  function findSender(replies: number): string | undefined {
    const run = flood(new Run(), 40);
    upTo(replies).forEach(() => run.send("n1", "n0", { type: "tell_ok" }));
    return find(run)?.node;
  }
  assertEquals([80, 81].map(findSender), ["n0", "n1"]);
});

Deno.test("errors that answer errors are a circle, without the refusal of an ordinary request", () => {
  const run = new Run();
  run.call("n0", "n1", {}, errorBody(10));
  upTo(5).forEach(() => run.call("n0", "n1", errorBody(10), errorBody(10)));
  assertEquals(
    tell(find(run)),
    "Errors answer errors without end: n0 → n1 → n0 [ignore-replies]",
  );
});

/** A client adds 70, and two nodes return a message to each other. */
function bounce(
  count: number,
  bodyAt = (_: number): object => ({ value: 70 }),
  waitMs = 0,
): Run {
  const run = new Run();
  run.operation({ f: "add", value: 70 }, () => {
    for (const i of upTo(count)) {
      run.wait(waitMs).send(`n${i % 2}`, `n${1 - i % 2}`, bodyAt(i));
    }
  });
  return run;
}

Deno.test("a simulated circle marks one round, its repeat and the client's request", () => {
  const subject = bounce(100).subject();
  const { words, marks } = present(findSimulatedFlood(subject), subject);
  assertEquals(
    words,
    'The same "tell" goes round and round: n0 → n1 → n0 [forward-once]',
  );
  assertEquals(marks, [
    `evidence: n1>n0 ${AGAIN}`,
    `evidence: n0>n1 ${AGAIN}`,
    "context: c1>n0 add",
  ]);
});

Deno.test("a simulated circle needs four rounds of the same request, without a pause", () => {
  function hasCircle(run: Run): boolean {
    const table = run.table();
    const finder = new LoopFinder(table, toExactContentKey);
    return table.messages.some((message) => finder.findLoopEndingIn(message));
  }
  assertEquals([6, 7].filter((count) => hasCircle(bounce(count))), [7]);
  assert(!hasCircle(bounce(7, (hops) => ({ hops }))));
  assert(!hasCircle(bounce(7, (i) => ({ type: `hop_${i}` }))));
  assert(!hasCircle(bounce(7, () => ({ in_reply_to: 1 }))));
  assert(!hasCircle(bounce(7, undefined, 1)));
});

Deno.test("the search for a simulated circle takes linear time if no client started the chain", () => {
  const run = new Run();
  for (const i of upTo(100)) run.send(`n${i % 2}`, `n${1 - i % 2}`);
  const table = run.table();
  const lastInputBefore = table.lastInputBefore.bind(table);
  let stepCount = 0;
  table.lastInputBefore = (output) => {
    stepCount++;
    return lastInputBefore(output);
  };
  assertEquals(findSimulatedLoop(table.messages, table), undefined);
  assertEquals(stepCount, 100);
});
