/** The record of a test's messages and delays. */
import { assert, assertEquals } from "@std/assert";
import { watchLag } from "../../../lib/tools/runner/lag.ts";
import { MessageLog } from "../../../lib/tools/runner/message_log.ts";
import {
  bodyOf,
  plainFaults,
  tableOf,
  toTraceEvents,
  toTraceLines,
} from "../../../lib/tools/runner/trace.ts";
import { faultOf, messageOf, resultOf } from "../../support/runner/records.ts";

Deno.test("lag counts the time by which timers are more than 2 ms late", () => {
  let nowUs = 1000;
  let timer: { us: number; fn(): void } | undefined;
  const stop = watchLag({
    nowUs: () => nowUs,
    schedule(us, fn) {
      timer = { us, fn };
      return () => timer = undefined;
    },
  });
  for (const lateUs of [12_000, 1000, 7000]) {
    nowUs = timer!.us + lateUs;
    timer!.fn();
  }
  assertEquals([stop(), timer], [{ share: 0.3, longestMs: 12 }, undefined]);
});

Deno.test("messages lose their bodies after 10 million characters, and are only counted from 100 million on", () => {
  const log = new MessageLog();
  const add = (length: number) => {
    const message = messageOf(
      "n0",
      "n1",
      {},
      { line: { length } as string, body: { type: "a" } },
    );
    return [log.add(message), message.body !== undefined];
  };
  assertEquals([1e7, 1, 9e7 - 2, 1].map(add), [
    [true, true],
    [true, false],
    [true, false],
    [false, false],
  ]);
  assertEquals([log.count, log.kept.length], [4, 3]);
  log.endSetUp();
  assertEquals(add(1), [true, true]);
  log.add(messageOf("c1", "n0"));
  assertEquals([log.count, log.setUp.length, log.betweenNodes], [2, 3, 5]);
});

Deno.test("a trace has each message's fate, and the faults that began before its end", () => {
  const messages = [
    messageOf(
      "n0",
      "n1",
      { type: "a" },
      { sentUs: 1000, arrivedUs: 3000, againUs: 5000 },
    ),
    messageOf("n0", "n1", { type: "b" }, { sentUs: 2000, lost: "down" }),
  ];
  const faults = [
    faultOf("kill", 5, 7, { nodes: ["n1"] }),
    faultOf("pause", 6, 7, { nodes: ["n0"] }),
  ];
  assertEquals(toTraceEvents(messages, faults), [
    { t: 1, e: "send", m: 0, src: "n0", dest: "n1", body: { type: "a" } },
    { t: 2, e: "send", m: 1, src: "n0", dest: "n1", body: { type: "b" } },
    { t: 2, e: "lost", m: 1, why: "down" },
    { t: 3, e: "recv", m: 0 },
    { t: 5, e: "recv", m: 0 },
    { t: 5, e: "fault", fault: 0, kind: "crash", node: "n1" },
    { t: 7, e: "heal", fault: 0 },
  ]);
});

Deno.test("a fault becomes one plain fault for each node, with its real times", () => {
  const scripted = { kind: "loss", probability: 0.5, at: 0, until: 9 } as const;
  assertEquals(
    plainFaults([
      faultOf("pause", 1, 2, { nodes: ["n0", "n1"] }),
      faultOf("partition", 3, 4, { drops: { n0: ["n1"] } }),
      faultOf("loss", 5, 6, { scripted }),
    ]),
    [
      { kind: "pause", node: "n0", at: 1, until: 2 },
      { kind: "pause", node: "n1", at: 1, until: 2 },
      {
        kind: "partition",
        shape: "links",
        drops: { n0: ["n1"] },
        at: 3,
        until: 4,
      },
      { kind: "loss", probability: 0.5, at: 5, until: 6 },
    ],
  );
});

Deno.test("the lines of a trace have a string for each type, and no end for an open fault", () => {
  assertEquals(
    toTraceLines(
      [messageOf("n0", "n1", { type: 1 })],
      [faultOf("partition", 0, Infinity)],
    ),
    [
      '{"t":0,"e":"send","m":0,"src":"n0","dest":"n1","body":{"type":"(no type)"}}',
      '{"t":0,"e":"fault","fault":0,"kind":"partition","shape":"links","drops":{}}',
    ],
  );
});

Deno.test("a body keeps its large integers, and a run has one table", () => {
  const line = '{"body":{"type":"a","n":12345678901234567890}}';
  assertEquals(
    bodyOf(messageOf("n0", "n1", {}, { line }))["n"],
    12345678901234567890n,
  );
  const result = resultOf();
  assert(tableOf(result) === tableOf(result));
});
