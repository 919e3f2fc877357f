/** The reference of requests is current, and agrees with the workloads and the library. */
import { assert, assertEquals } from "@std/assert";
import type { SendBody } from "../../lib/core/node/node.ts";
import { findSchemaErrors } from "../../lib/testing/maelstrom/reply_schema.ts";
import { WORKLOAD_NAMES } from "../../lib/testing/maelstrom/workloads.ts";
import { Random } from "../../lib/util/random.ts";
import { test } from "../support/permissions.ts";
import { root } from "../support/root.ts";
import { assertCurrent } from "./generated_page.ts";
import { createDefaultWorkload, requestsPage } from "./requests_page.ts";
import { DESCRIPTIONS } from "./workload_descriptions.ts";

const PATH = "docs/reference/requests.md";
/** Enough for the rarest request, `list_committed_offsets`. */
const OPERATIONS = 500;

/** Returns requests that a workload's clients send in `gyre test`. */
function generateRequests(name: string): SendBody[] {
  const workload = createDefaultWorkload(name);
  const random = new Random(1, name);
  const client = { id: "c10", node: "n1", history: [] };
  const operations = Array.from(
    { length: OPERATIONS },
    (_, index) => workload.generate(random, index, ["n1"], client),
  );
  // A client commits only after a poll that returned messages.
  if (name === "kafka") operations.push({ f: "commit", value: { "7": 2 } });
  const requests = operations.map((operation) => workload.request(operation));
  if (workload.prepare) requests.push(workload.prepare({ n1: ["n2"] }));
  return requests;
}

test(`${PATH} is current`, () => assertCurrent(PATH, requestsPage()));

Deno.test("the reference describes every workload", () => {
  assertEquals(
    Object.keys(DESCRIPTIONS).sort(),
    WORKLOAD_NAMES.toSorted(),
    "Describe each workload in tests/docs/workload_descriptions.ts",
  );
});

Deno.test("clients send exactly the described requests, with the described fields", () => {
  for (const [name, { requests }] of Object.entries(DESCRIPTIONS)) {
    const sent = generateRequests(name);
    const types = new Set(sent.map(({ type }) => type));
    assertEquals(types, new Set(Object.keys(requests)), name);
    for (const body of sent) {
      const { fields } = requests[body.type]!;
      assertEquals(findSchemaErrors(body, fields), undefined, name);
    }
  }
});

Deno.test("the examples of requests and replies fit their schemas", () => {
  for (const [name, { requests }] of Object.entries(DESCRIPTIONS)) {
    const { replies } = createDefaultWorkload(name);
    for (const [type, { fields, example }] of Object.entries(requests)) {
      if (example === undefined) continue;
      const request = { type, ...example.request };
      const reply = { type: `${type}_ok`, ...example.reply };
      assertEquals(findSchemaErrors(request, fields), undefined, name);
      assertEquals(findSchemaErrors(reply, replies![type]!), undefined, name);
    }
  }
});

test("the library exports each named protocol type, with those arguments and requests", () => {
  const exports = Deno.readTextFileSync(new URL("lib/mod.ts", root));
  const source = Deno.readTextFileSync(
    new URL("lib/core/node/protocols.ts", root),
  );
  for (const { protocol, requests } of Object.values(DESCRIPTIONS)) {
    if (protocol === undefined) continue;
    const [name, ...typeArguments] = protocol.match(/\w+/g)!;
    assert(exports.includes(` ${name},`), `${name} isn't exported`);

    const pattern = `^export interface ${name}(<.*?>)? {$(.*?)^}`;
    const declaration = new RegExp(pattern, "ms").exec(source);
    assert(declaration, `${name} isn't declared`);
    const [, parameters = "", members = ""] = declaration;
    const parameterCount = parameters.match(/\w+ = /g)?.length ?? 0;
    assertEquals(typeArguments.length, parameterCount, protocol);
    const types = members.match(/(?<=^ {2})\w+(?=:)/gm);
    assertEquals(types, Object.keys(requests), protocol);
  }
});
