/** Replies that Maelstrom rejects are violations, for all workloads and request types. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import {
  type AnyNode,
  broadcast,
  echo,
  gCounter,
  gSet,
  type Handler,
  kafka,
  linKv,
  pnCounter,
  txnListAppend,
  txnRwRegister,
  uniqueIds,
} from "../../../lib/mod.ts";
import {
  checkReplySchema,
  findSchemaErrors,
  type Schema,
} from "../../../lib/testing/maelstrom/reply_schema.ts";
import {
  broadcastWorkload,
  echoWorkload,
  gCounterWorkload,
  gSetWorkload,
  kafkaWorkload,
  linKvWorkload,
  pnCounterWorkload,
  Simulation,
  txnListAppendWorkload,
  txnRwRegisterWorkload,
  uniqueIdsWorkload,
  type Workload,
} from "../../../lib/testing/sim/mod.ts";
import { parseExact } from "../../../lib/util/exact_json.ts";
import { byForm } from "../../support/form.ts";

type Fields = Record<string, unknown>;

const WORKLOADS: Record<string, [(node: AnyNode) => void, Workload]> = {
  echo: [echo, echoWorkload],
  "unique-ids": [uniqueIds, uniqueIdsWorkload],
  broadcast: [(node) => broadcast(node), broadcastWorkload],
  "g-set": [gSet, gSetWorkload],
  "g-counter": [gCounter, gCounterWorkload],
  "pn-counter": [pnCounter, pnCounterWorkload],
  "lin-kv": [(node) => linKv(node), linKvWorkload],
  kafka: [kafka, kafkaWorkload],
  "txn-rw-register": [(node) => txnRwRegister(node), txnRwRegisterWorkload],
  "txn-list-append": [(node) => txnListAppend(node), txnListAppendWorkload],
};

/** Simulates a correct node, but changes its replies to one type of request. */
async function run(
  name: string,
  type: string,
  change: (reply: Fields) => Fields,
  workload = WORKLOADS[name]![1],
) {
  const [setUp] = WORKLOADS[name]!;
  const { outcome, reasons } = await new Simulation({
    seed: 1,
    nodes: 1,
    workload,
    ...byForm({ operations: 40, durationMs: 2000, quietMs: 500 }, {}),
    setUp(node) {
      const on: <B>(type: string, handler: Handler<B>) => void = node.on
        .bind(node);
      node.on = <B>(each: string, handler: Handler<B>) =>
        on<B>(
          each,
          each === type
            ? async (...args) => change(await handler(...args) as Fields)
            : handler,
        );
      setUp(node);
    },
  }).run();
  return [outcome, reasons[0] ?? ""] as const;
}

for (const [name, [, { replies }]] of Object.entries(WORKLOADS)) {
  Deno.test(`${name}: replies with an extra field, a missing field or a wrong type are violations`, async () => {
    for (const [type, schema] of Object.entries(replies!)) {
      const fails = async (change: (reply: Fields) => Fields, text: string) => {
        const [outcome, reason] = await run(name, type, change);
        assertEquals(outcome, "fail", `${type}: ${text}`);
        assert(reason.startsWith("malformed-reply: n0's reply to "), reason);
        assertStringIncludes(reason, `"${type}"`);
        assertStringIncludes(reason, text);
      };
      assertEquals(await run(name, type, (reply) => reply), ["pass", ""]);
      await fails((reply) => ({ ...reply, more: 1 }), "unknown field 'more'");
      for (const [field, expected] of Object.entries(schema)) {
        await fails(
          ({ [field]: _, ...others }) => others,
          `missing field '${field}'`,
        );
        if (expected === "any") continue;
        await fails(
          (reply) => ({ ...reply, [field]: "text" }),
          `'${field}' must be `,
        );
      }
    }
  });
}

Deno.test("null is accepted instead of an empty list, as in Maelstrom", async () => {
  const nullIfEmpty = (value: unknown) =>
    Array.isArray(value) && value.length === 0 ? null : value;
  const ofEach = (fields: unknown) =>
    Object.fromEntries(
      Object.entries(fields as Fields)
        .map(([key, value]) => [key, nullIfEmpty(value)]),
    );
  for (const name of ["broadcast", "g-set"]) {
    // Without elements, every read returns an empty list.
    const { result, replies, prepare } = WORKLOADS[name]![1];
    const workload: Workload = {
      generate: () => ({ f: "read" }),
      request: () => ({ type: "read" }),
      check: gSetWorkload.check,
      final: () => [{ f: "read" }],
      result: result!,
      replies: replies!,
      ...prepare ? { prepare } : {},
    };
    assertEquals(await run(name, "read", ofEach, workload), ["pass", ""]);
  }
  assertEquals(
    await run("kafka", "poll", ({ msgs }) => ({ msgs: ofEach(msgs) })),
    ["pass", ""],
  );
});

Deno.test("malformed names the first invalid part of a field", () => {
  const problem = (value: unknown, schema: Schema) =>
    findSchemaErrors(
      { type: "x_ok", in_reply_to: 1, value },
      { value: schema },
    );
  const pairs = { mapOf: { listOf: { tuple: ["integer", "any"] } } } as const;
  assertEquals(problem({ a: [[1, null], [2, {}]], b: null }, pairs), undefined);
  for (
    const [value, schema, text] of [
      [1.5, "integer", "'value' must be an integer, got 1.5"],
      [null, "string", "'value' must be a string, got null"],
      [
        null,
        "integer",
        "'value' must be an integer, got null",
      ],
      [
        "[object Promise]4",
        "integer",
        `'value' must be an integer, got "[object Promise]4": await the promise`,
      ],
      [
        [],
        pairs,
        "'value' must be an object of list of [integer, any], got []",
      ],
      [
        { a: [[1, 2], [3]] },
        pairs,
        "'value.a[1]' must be [integer, any], got [3]",
      ],
      [
        [["r", 1], 2],
        { listOf: { oneOf: [{ literal: "x" }, { tuple: ["any", "any"] }] } },
        `'value[1]' must be "x" or [any, any], got 2`,
      ],
    ] as const
  ) assertEquals(problem(value, schema), text);
  assertEquals(
    findSchemaErrors({ type: "x_ok", msg_id: "1" as unknown as number }, {}),
    `'msg_id' must be an integer, got "1"`,
  );
});

Deno.test("malformed mentions a Set, which is {} in JSON", () => {
  const body = JSON.parse(
    JSON.stringify({ type: "read_ok", messages: new Set([1]) }),
  );
  assertEquals(
    findSchemaErrors(body, { messages: { listOf: "any" } }),
    "'messages' must be a list, got {}, which is an empty map, or a set printed as one",
  );
});

Deno.test("a workload without schemas accepts any fields", async () => {
  const { replies: _, ...workload } = echoWorkload;
  const { outcome } = await new Simulation({
    seed: 1,
    workload,
    setUp: (node) =>
      node.on("echo", ({ body: { echo } }) => ({ echo, more: 1 })),
  }).run();
  assertEquals(outcome, "pass");
});

Deno.test("a mismatch describes its schema, and hints at a promise or a set", () => {
  const cases: [
    schema: Schema,
    valid: unknown,
    invalid: unknown,
    text: string,
  ][] = [
    ["boolean", false, {}, "a boolean, got {}"],
    ["number", 1.5, "1", 'a number, got "1"'],
    ["string", "", 1, "a string, got 1"],
    [
      "integer",
      1n,
      "[object Promise]",
      'an integer, got "[object Promise]": await the promise',
    ],
    [{ oneOf: [{ literal: "r" }, "number"] }, "r", {}, '"r" or number, got {}'],
    [{ listOf: { mapOf: "any" } }, [{}], 1, "a list of object of any, got 1"],
    [
      { mapOf: { listOf: "any" } },
      { a: null },
      [],
      "an object of list of any, got []",
    ],
    [
      { tuple: ["any", "string"] },
      [1, ""],
      {},
      "[any, string], got {}, which is an empty map, or a set printed as one",
    ],
  ];
  for (const [schema, valid, invalid, text] of cases) {
    const check = (value: unknown) =>
      findSchemaErrors({ type: "ok", value }, { value: schema });
    assertEquals(
      [check(valid), check(invalid)],
      [undefined, `'value' must be ${text}`],
    );
  }
});

Deno.test("the facts of a malformed reply have its missing fields, and the values of the others", () => {
  const body = JSON.parse(
    '{"type": "read_ok", "msg_id": null, "a": 1, "c": null}',
  );
  assertEquals(
    checkReplySchema(body, "read", { read: { a: "any", b: "any" } }),
    {
      kind: "malformed-reply",
      type: "read",
      keys: ["b"],
      values: [1],
      detail:
        "missing field 'b'; 'msg_id' must be an integer or left out, got null; unknown field 'c'",
    },
  );
});

Deno.test("every item of a map, a list and a tuple is checked, not only the first", () => {
  const schema: Schema = { mapOf: { tuple: ["any", { listOf: "integer" }] } };
  const value = { a: [0, []], b: [0, [1, "2"]] };
  assertEquals(
    findSchemaErrors({ type: "ok", value }, { value: schema }),
    `'value.b[1][1]' must be an integer, got "2"`,
  );
});

Deno.test("every JSON number is a number and no object, however it is written", () => {
  for (const json of ["1", "1.5", "1.0", "9007199254740993"]) {
    const body = { type: "ok", value: parseExact(json) };
    assertEquals(findSchemaErrors(body, { value: "number" }), undefined);
    assertEquals(
      findSchemaErrors(body, { value: { mapOf: "integer" } }),
      `'value' must be an object of integer, got ${json}`,
    );
  }
});

Deno.test("a request that is named like a property of all objects has no schema", () => {
  const body = { type: "constructor_ok", value: 1 };
  assertEquals(checkReplySchema(body, "constructor", { read: {} }), undefined);
});
