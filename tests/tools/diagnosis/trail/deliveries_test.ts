/** The counts of the messages to a node with a wrong sum. */
import { assertEquals } from "@std/assert";
import { followTrail } from "../../../../lib/tools/diagnosis/trail/trail.ts";
import { trailNotes } from "../../../../lib/tools/diagnosis/words/trail_notes.ts";
import {
  type Delivery,
  LOST,
  play,
  type Run,
  type Script,
  upTo,
} from "../../../support/explain/scripted_run.ts";

/** The results of a read that should return 100. No lost amounts add up to the difference. */
const [TOO_SMALL, TOO_LARGE] = [1, 999];

function trailOf(script: Script, result: number) {
  const run = play(script);
  run.wait(1000).operation({ f: "read", final: true });
  const subject = run.subject({
    kind: "wrong-sum",
    values: [result, 100, 100],
  });
  return followTrail(subject, new Map());
}
const noteOn = (script: Script, result: number) =>
  trailNotes(trailOf(script, result))[0]?.text;

const add = (run: Run, value: number) =>
  run.operation({ f: "add", value, node: "n1" });
const tell = (run: Run, fields: object, delivery?: Delivery) =>
  run.send("n1", "n0", fields, delivery);
/** Ten amounts, which repeat. */
const AMOUNTS = upTo(10).map((i) => 2 + i % 3);

/** Sends each amount in a batch of two additions. Batch 1 is always lost, and batch 2 arrives three times. */
const batches = (more: () => object = () => ({})): Script => (run) => {
  const fates = [[{}], [LOST, LOST], [{}, LOST, {}, {}], [LOST, {}]];
  AMOUNTS.forEach((amount, serial) => {
    add(run, 1);
    add(run, amount - 1);
    for (const delivery of fates[serial] ?? [{}]) {
      tell(run.wait(1), { serial, amount, ...more() }, delivery);
    }
  });
};
const COUNTED_BATCHES =
  'of 10 different "tell" messages to n0, 1 never arrived, and 1 arrived more than once.';

/** Sends each amount without an id. The second message is lost. */
const deltas = (amounts = AMOUNTS): Script => (run) =>
  amounts.forEach((delta, i) => {
    add(run, delta);
    tell(run, { delta }, i === 1 ? LOST : {});
  });
const COUNTED_DELTAS = 'of 10 "tell" messages to n0, 1 never arrived.';

Deno.test("deliveries: the copies of a message with an id count once", () => {
  assertEquals(noteOn(batches(), TOO_SMALL), COUNTED_BATCHES);
  const [repeat, lost] = trailOf(batches(), TOO_LARGE).marks;
  assertEquals(repeat?.labels[0]?.text, "arrived 3 times");
  assertEquals(lost?.role, "evidence");
});

Deno.test("deliveries: a number for each attempt doesn't hide the copies", () => {
  let attempt = 0;
  const numbered = batches(() => ({ attempt: attempt++ }));
  assertEquals(noteOn(numbered, TOO_SMALL), COUNTED_BATCHES);
});

Deno.test("deliveries: a repeated msg_id marks a copy, unless all messages have the same", () => {
  const resent = (idOf: (i: number) => number): Script => (run) =>
    AMOUNTS.forEach((delta, i) => {
      add(run, 1);
      add(run, delta - 1);
      const fates = [[LOST, {}], [LOST, LOST]][i] ?? [{}];
      for (const fate of fates) tell(run, { delta, msg_id: idOf(i) }, fate);
    });
  assertEquals(
    noteOn(resent((i) => i + 1), TOO_SMALL),
    'of 10 different "tell" messages to n0, 1 never arrived.',
  );
  assertEquals(
    noteOn(resent(() => 1), TOO_SMALL),
    'of 12 "tell" messages to n0, 3 never arrived.',
  );
});

Deno.test("deliveries: equal messages without an id may be different additions", () => {
  assertEquals(noteOn(deltas(), TOO_SMALL), COUNTED_DELTAS);
  assertEquals(noteOn(deltas([4, 3, 0, 4]), TOO_LARGE), undefined);
  const emptyBatches: Script = (run) => {
    add(run, 0);
    for (const _ of upTo(3)) tell(run, { delta: 0 });
  };
  assertEquals(noteOn(emptyBatches, TOO_LARGE), undefined);
});

Deno.test("deliveries: equal messages are copies if each addition has its own", () => {
  const script: Script = (run) => {
    add(run, 4);
    for (const _ of upTo(2)) tell(run, { delta: 4 });
  };
  assertEquals(
    noteOn(script, TOO_LARGE),
    'the only "tell" message to n0 arrived more than once.',
  );
  const [repeat] = trailOf(script, TOO_LARGE).marks;
  assertEquals([repeat?.m, repeat?.labels[0]?.text], [3, "arrived twice"]);
});

Deno.test("deliveries: the network's duplicates count if they came before the reply", () => {
  const duplicatedAfter = (ms: number): Script => (run) => {
    deltas()(run);
    const { m, t } = tell(run, { delta: 2 });
    run.event({ e: "recv", m, t: t + ms });
  };
  assertEquals(
    noteOn(duplicatedAfter(5), TOO_LARGE),
    'of 11 "tell" messages to n0, 1 never arrived, and 1 arrived more than once.',
  );
  assertEquals(noteOn(duplicatedAfter(5000), TOO_LARGE), undefined);
});

Deno.test("deliveries: without ids, lost replies are counted for a sum that is too large", () => {
  const script: Script = (run) => {
    for (const [i, delta] of AMOUNTS.entries()) {
      add(run, delta);
      run.reply(run.ask("n1", "n0", { delta }), {}, i < 2 ? LOST : {});
    }
  };
  assertEquals(
    noteOn(script, TOO_LARGE),
    'of 10 "tell" messages to n0, all arrived. 2 arrived, but their replies were lost.',
  );
  assertEquals(noteOn(script, TOO_SMALL), undefined);
});

Deno.test("deliveries: a loss explains a sum that is too large only if the counter can fall", () => {
  assertEquals(noteOn(deltas(), TOO_LARGE), undefined);
  assertEquals(noteOn(deltas(AMOUNTS.with(1, -3)), TOO_LARGE), COUNTED_DELTAS);
});

Deno.test("deliveries: a peer's whole state makes up for its losses, but empty batches don't", () => {
  const endingWith = (...messages: object[]) =>
    noteOn((run) => {
      deltas()(run);
      for (const fields of messages) tell(run.wait(500), fields);
    }, TOO_SMALL);
  const total = AMOUNTS.reduce((a, b) => a + b);
  const state = { type: "sync", amounts: AMOUNTS };
  assertEquals(endingWith({ delta: total }), undefined);
  assertEquals(endingWith(state, state), undefined);
  assertEquals(endingWith(state, { ...state, amounts: [1] }), COUNTED_DELTAS);
  assertEquals(
    endingWith({ delta: 0 }, { delta: 0 }),
    'of 12 "tell" messages to n0, 1 never arrived.',
  );
});

Deno.test("deliveries: two equal additions at the end are no whole state", () => {
  assertEquals(noteOn(deltas(AMOUNTS.with(8, 2)), TOO_SMALL), COUNTED_DELTAS);
});

Deno.test("deliveries: heartbeats are not counted, even if they are more", () => {
  const script: Script = (run) => {
    for (const _ of upTo(30)) tell(run, { type: "beat", from: "n1" });
    deltas()(run);
  };
  assertEquals(noteOn(script, TOO_SMALL), COUNTED_DELTAS);
});
