import { assertEquals } from "@std/assert";
import {
  Client,
  type ClientWorld,
} from "../../../../lib/testing/sim/cluster/client.ts";
import {
  type Body,
  echoWorkload,
  type Message,
  type Workload,
} from "../../../../lib/testing/sim/mod.ts";
import { checkReplySchema } from "../../../../lib/testing/maelstrom/reply_schema.ts";
import { FakeTime } from "./fakes.ts";

const OPERATION = {
  index: 4,
  operation: { f: "echo" },
  node: "n0",
  final: false,
};
const REQUEST: Message = {
  src: "c1",
  dest: "n0",
  body: { type: "echo", msg_id: 1 },
};

function reply(body: Partial<Body> = {}, src = "n0"): Message {
  return {
    src,
    dest: "c1",
    body: { type: "echo_ok", in_reply_to: 1, echo: "a", ...body },
  };
}

/** Returns a client that has sent operation 4, and gives up after 10 ms. */
function setUp(
  world: Partial<ClientWorld> = {},
  workload: Partial<Workload> = {},
) {
  const time = new FakeTime();
  const violations: object[] = [];
  const client = new Client(
    "c1",
    {
      ...time,
      sendRequest: () => {},
      incarnation: () => 1,
      allocateFollowUpIndex: ({ index }) => index + 1,
      onHistoryEntry: () => {},
      reportViolation: (check, text, _node, facts) =>
        violations.push({ check, text, ...facts }),
      mayDuplicateReplies: true,
      ...world,
    },
    { ...echoWorkload, ...workload },
    { requestMs: 10, replyMs: 20 },
  );
  client.enqueue(OPERATION);
  assertEquals([client.current, client.gaveUp], [undefined, false]);
  client.start();
  return { time, violations, client, entry: client.current! };
}

Deno.test("Client: records a successful operation", () => {
  const { time, client, entry } = setUp();
  time.runTo(2000);
  assertEquals(entry.status, "info");
  client.receive(reply());
  client.timeoutEvent();
  assertEquals(entry, {
    f: "echo",
    index: 4,
    process: "c1.0",
    node: "n0",
    request: { type: "echo", echo: undefined },
    invokedAt: 0,
    completedAt: 2,
    status: "ok",
    final: false,
    incarnation: 1,
    result: "a",
  });
});

Deno.test("Client: after a timeout it continues as another process, and notes a late reply", () => {
  const { time, client, entry } = setUp();
  time.runTo(10_000);
  assertEquals(
    [entry.error, entry.unanswered, client.gaveUp],
    ["no reply", "timeout", true],
  );
  client.enqueue(OPERATION);
  client.receive(reply());
  assertEquals([entry.status, entry.isAnsweredLate], ["info", true]);
  assertEquals([client.current?.process, client.gaveUp], ["c1.1", false]);
});

Deno.test("Client: blames a timeout on a silent handler, unless the node has called `reply`", () => {
  const timeOutAfter = (...handlings: ("replied" | "returned nothing")[]) => {
    const { client, entry } = setUp();
    for (const handling of handlings) {
      client.onRequestHandled({ src: "c1", type: "echo", msgId: 1 }, handling);
    }
    client.timeoutEvent();
    return [entry.unanswered, entry.error];
  };
  assertEquals(timeOutAfter("returned nothing"), [
    "empty-handler",
    'no reply: the handler of "echo" returned nothing',
  ]);
  assertEquals(timeOutAfter("replied", "returned nothing"), [
    "timeout",
    "no reply",
  ]);
});

Deno.test("Client: only a definite code makes an error a failure", () => {
  const fail = (fields: object) => {
    const { client, entry } = setUp();
    client.receive({
      ...reply(),
      body: { type: "error", in_reply_to: 1, ...fields },
    });
    return [entry.status, entry.error, entry.code, entry.details];
  };
  assertEquals(fail({ code: 11, text: "busy" }), [
    "fail",
    "11: busy",
    11,
    undefined,
  ]);
  assertEquals(fail({ code: 13, key: 1 }), ["info", "13", 13, { key: 1 }]);
  assertEquals(fail({ code: "11" }), ["info", "11", undefined, undefined]);
  assertEquals(fail({}), [
    "info",
    "an error without a 'code'",
    undefined,
    undefined,
  ]);
});

Deno.test("Client: accepts a reply from another node only with `acceptsAnySender`", () => {
  for (const acceptsAnySender of [false, true]) {
    const { client, entry, violations } = setUp({ acceptsAnySender });
    client.receive(reply({ msg_id: 1 }, "n1"));
    client.receive(reply({ msg_id: 2 }, "n1"));
    assertEquals(
      [entry.status, violations],
      [acceptsAnySender ? "ok" : "info", []],
    );
  }
});

Deno.test("Client: ignores news about requests that it hasn't sent", () => {
  const { client, entry, violations } = setUp();
  const foreign = reply({ msg_id: 9, in_reply_to: 9 });
  client.onRequestDuplicated(foreign);
  client.onRequestArrived(foreign, 0);
  client.checkReplyTime(foreign, 99);
  client.onRequestHandled({ src: "c1", type: "echo", msgId: 9 }, "replied");
  client.receive(foreign);
  assertEquals([client.current, violations], [entry, []]);
});

Deno.test("Client: a second reply is a violation, unless the network explains it", () => {
  const replyTwice = (
    { secondId = 1, mayRepeat = true, isDuplicated = false },
  ) => {
    const { client, violations } = setUp({ mayDuplicateReplies: mayRepeat });
    if (isDuplicated) client.onRequestDuplicated(REQUEST);
    for (const msg_id of [1, secondId]) client.receive(reply({ msg_id }));
    return violations;
  };
  const violation = {
    check: "answered-once",
    text: "n0 replied to operation 4 more than once",
    kind: "repeated-reply",
    operations: [4],
    type: "echo",
  };
  assertEquals(replyTwice({}), []);
  assertEquals(replyTwice({ secondId: 2, isDuplicated: true }), []);
  assertEquals(replyTwice({ secondId: 2 }), [violation]);
  assertEquals(replyTwice({ mayRepeat: false }), [violation]);
});

Deno.test("Client: a reply is overdue more than `replyMs` after the request has reached the node", () => {
  const { client, violations } = setUp();
  client.checkReplyTime(reply(), 999);
  client.onRequestArrived(REQUEST, 100);
  client.checkReplyTime(reply(), 120);
  client.checkReplyTime(reply({}, "n1"), 999);
  client.checkReplyTime(reply(), 120.2);
  assertEquals(violations, [{
    check: "late-reply",
    text:
      `n0 replied to operation 4, "echo", after 20 ms, which is 1 ms after the client's timeout: Maelstrom then ignores all further output of n0; send no reply later than 20 ms after the request`,
    kind: "overdue-reply",
    operations: [4],
    type: "echo",
  }]);
});

Deno.test("Client: a reply of the wrong type is a violation, and leaves the result unknown", () => {
  const { client, entry, violations } = setUp();
  client.receive(reply({ type: "ok" }));
  const text =
    'n0 replied to operation 4, "echo", with "ok" instead of "echo_ok"';
  assertEquals([entry.status, entry.error], ["info", text]);
  assertEquals(violations, [{
    check: "reply-type",
    text,
    kind: "malformed-reply",
    operations: [4],
    type: "echo",
    detail: `'type' must be "echo_ok", got "ok"`,
  }]);
});

Deno.test("Client: a reply that breaks its schema is a violation", () => {
  const { client, entry, violations } = setUp();
  const body = { type: "echo_ok", in_reply_to: 1 };
  client.receive({ ...reply(), body });
  const facts = checkReplySchema(body, "echo", echoWorkload.replies);
  const text =
    `n0's reply to operation 4, "echo", is malformed: ${facts?.detail}`;
  assertEquals(entry.error, text);
  assertEquals(violations, [{
    ...facts,
    check: "malformed-reply",
    text,
    operations: [4],
  }]);
});

Deno.test("Client: follow-ups come before waiting operations, and end after 10,000", () => {
  const { client } = setUp({}, { followUp: () => [{ f: "again" }] });
  client.enqueue(OPERATION);
  client.timeoutEvent();
  assertEquals(
    [client.current?.follows, client.current?.probe],
    [4, undefined],
  );
  for (let i = 1; i < 10_000; i++) client.timeoutEvent();
  assertEquals(client.current?.f, "again");
  client.timeoutEvent();
  assertEquals(client.current?.f, "echo");
});
