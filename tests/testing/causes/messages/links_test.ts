import { assert, assertEquals } from "@std/assert";
import { Links } from "../../../../lib/testing/causes/messages/links.ts";
import { historyOf } from "../../../support/checkers/history.ts";
import {
  LOST,
  play,
  Run,
  upTo,
} from "../../../support/explain/scripted_run.ts";

Deno.test("a message keeps its first arrival and its first reply", () => {
  const run = new Run();
  const request = run.ask("n0", "n1", {}, { travelMs: 2 });
  run.at(3).event({ e: "recv", m: request.m });
  run.reply(request);
  run.reply(request);
  const [first, , last] = run.table().messages;
  assertEquals([first?.arrivedMs, first?.arrivals, first?.reply], [2, 2, 1]);
  assertEquals([last?.request, last?.after], [0, 0]);
});

Deno.test("events of unknown messages and faults are skipped, and those of pipes are kept", () => {
  const names = ["recv", "lost", "heal", "start", "eof", "exit", "unfinished"];
  const { pipeEvents } = new Links(
    names.map((e) => JSON.stringify({ t: 0, e, m: 1, fault: 1 })),
  );
  assertEquals(pipeEvents.map(({ e }) => e), ["eof", "exit", "unfinished"]);
  assertEquals(new Links().history, []);
});

Deno.test("a loss is linked to the active partition, or to its receiver's crash", () => {
  const run = new Run();
  run.fault("partition", "n9", 5);
  run.fault("crash", "n1", 5);
  run.fault("crash", "n2", 5);
  run.fault("pause", "n1", 5);
  run.at(5).send("n0", "n1", {}, LOST);
  run.send("n0", "n1", {}, { lost: "down" });
  run.at(6).send("n0", "n1", {}, LOST);
  const { messages, faults } = run.table();
  assertEquals(messages.map(({ fault }) => fault), [
    faults[0],
    faults[1],
    undefined,
  ]);
});

Deno.test("a fault affects only its node, in periods that overlap it", () => {
  const table = play((run) => run.at(5).fault("pause", "n0", 2)).table();
  assertEquals([5, 6].map((ms) => table.hadFault("n0", 0, ms)), [false, true]);
  assertEquals([6, 7].map((ms) => table.hadFault("n0", ms)), [true, false]);
  assert(!table.hadFault("n1", 0));
  assert(!table.findCrash("n0", 0, 9));
});

Deno.test("a crash is found if it begins in the period, or at one of its ends", () => {
  const table = play((run) => run.at(5).fault("crash", "n0")).table();
  assertEquals([4, 5, 6].filter((ms) => table.findCrash("n0", ms, ms)), [5]);
  assert(!table.findCrash("n1", 0, 9));
});

Deno.test("the messages per request cover the trace, or the whole run if its total is known", () => {
  const run = new Run();
  run.at(1).operation(
    { f: "read" },
    () => upTo(3).forEach(() => run.send("n0", "n1")),
  );
  const history = historyOf([{ f: "read", invokedAt: 1 }, { f: "read" }]);
  assertEquals(run.table({ history }).messagesPerRequest, 3);
  assertEquals(
    run.table({ history, messagesBetweenNodes: 10 }).messagesPerRequest,
    5,
  );
  assertEquals(new Links(run.trace()).messagesPerRequest, 3);
  assertEquals(new Links().messagesPerRequest, 0);
});

Deno.test("an unknown id is a node's, unless the nodes are given", () => {
  const listRoles = (links: Links) =>
    ["c1", "n0", "x", "lin-kv"].map((id) => links.roleOf(id));
  assertEquals(listRoles(new Links()), ["client", "node", "node", "service"]);
  assertEquals(listRoles(new Links([], { nodes: ["n0"] })), [
    "client",
    "node",
    "service",
    "service",
  ]);
});

Deno.test("an operation's request is its client's first with the right node, time and type", () => {
  const run = new Run();
  run.ask("c1", "n0", { type: "read" });
  run.at(0.3).ask("c1", "n1", { type: "read" });
  run.ask("c1", "n0", { type: "init" });
  upTo(3).forEach(() => run.call("c1", "n0", { type: "read" }));
  const read = { f: "read", invokedAt: 0.1 + 0.2, request: { type: "read" } };
  const history = historyOf([read, read]);
  const table = run.table({ history });
  assertEquals(history.map((operation) => table.requestOf(operation)?.m), [
    3,
    5,
  ]);
  assertEquals(
    table.messages.filter((message) => table.operationOf(message)).map((
      { m },
    ) => m),
    [3, 4, 5, 6],
  );
  assertEquals(history.map((operation) => new Links().replyTo(operation)), [
    undefined,
    undefined,
  ]);
});

Deno.test("adding an event returns a message only if it sends one", () => {
  const links = new Links();
  const trace = play((run) => run.send("n0", "n1")).trace();
  assertEquals(trace.map((event) => links.add(event)?.m), [0, undefined]);
});
