/** Generates `docs/reference/requests.md` from the schemas that `gyre test` checks. */
import {
  CHALLENGES,
  workloadOf,
} from "../../lib/testing/maelstrom/challenges.ts";
import {
  formatSchema,
  type ReplySchemas,
  type Schema,
} from "../../lib/testing/maelstrom/reply_schema.ts";
import type { Workload } from "../../lib/testing/maelstrom/workload.ts";
import { createWorkload } from "../../lib/testing/maelstrom/workloads.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import { testCommand } from "../support/test_command.ts";
import {
  DESCRIPTIONS,
  type Fields,
  type RequestDescription,
  type WorkloadDescription,
} from "./workload_descriptions.ts";

const INTRODUCTION = `# Requests and replies

This page lists the requests that each workload's clients send. It is generated
from the schemas with which \`gyre test\` checks the replies.

The tables leave out \`type\`, \`msg_id\` and \`in_reply_to\`. A reply's type is
that of its request with \`_ok\` added, as in \`read_ok\`. A reply must have all of
the listed fields, and no others. A node can also reply with
[an error](node-api.md#error-codes).

With Gyre's library, a workload's [protocol type](node-api.md#types) lets the
compiler check your handlers. Its first argument is the type of the values, and
its second is the type of the keys. In TypeScript, write
\`setUp(node: Node<EchoProtocol<string>>)\`. In JavaScript, use comments:

\`\`\`js
/** @import { EchoProtocol, Node } from "@gyre/node" */

/** @param {Node<EchoProtocol<string>>} node */
export function setUp(node) {
  node.on("echo", ({ body }) => ({ echo: body.echo }));
}
\`\`\``;

/** Returns the page, before `deno fmt`. */
export function requestsPage(): string {
  const sections = Object.entries(DESCRIPTIONS)
    .flatMap(([name, description]) => describeWorkload(name, description));
  return [INTRODUCTION, ...sections].join("\n\n");
}

/** Creates a workload as `gyre test -w NAME` does. */
export function createDefaultWorkload(name: string): Workload {
  const { options } = testCommand(["-w", name]);
  return createWorkload(name, { ...options, seed: 1 });
}

/** Returns the paragraphs of a workload's section. */
function describeWorkload(
  name: string,
  { protocol, requests, demands }: WorkloadDescription,
): string[] {
  const { replies = {} } = createDefaultWorkload(name);
  const protocolSentence = protocol === undefined
    ? "It has no protocol type."
    : `Its protocol type is \`${protocol}\`.`;
  const examples = Object.entries(requests)
    .flatMap(([type, request]) => showExample(type, request));
  return [
    `## \`${name}\``,
    `${nameChallenges(name)} ${protocolSentence}`,
    tabulateRequests(requests, replies),
    ...examples,
    ...demands,
  ];
}

function nameChallenges(workload: string): string {
  const ids = [...CHALLENGES.keys()]
    .filter((id) => workloadOf(id) === workload);
  if (ids.length === 0) return "No challenge uses this workload.";
  return ids.length === 1
    ? `Challenge ${ids[0]} uses this workload.`
    : `Challenges ${joinWithAnd(ids)} use this workload.`;
}

function tabulateRequests(
  requests: WorkloadDescription["requests"],
  replies: ReplySchemas,
): string {
  const rows = Object.entries(replies).map(([type, reply]) => {
    const request = requests[type];
    if (request === undefined) throw new Error(`'${type}' has no description`);
    const { fields, meaning } = request;
    return [`\`${type}\``, listFields(fields), listFields(reply), meaning];
  });
  const header = ["request", "its fields", "the reply's fields", "meaning"];
  return [header, header.map(() => "---"), ...rows]
    .map((cells) => `| ${cells.join(" | ")} |`)
    .join("\n");
}

function listFields(fields: Fields<Schema>): string {
  const items = Object.entries(fields)
    .map(([name, schema]) => `\`${name}\`: ${formatSchema(schema)}`);
  return items.join("; ") || "none";
}

/** Returns the paragraphs of a request's example, if it has one. */
function showExample(type: string, { example }: RequestDescription): string[] {
  if (example === undefined) return [];
  const request = JSON.stringify({ type, ...example.request });
  const reply = JSON.stringify({ type: `${type}_ok`, ...example.reply });
  const block = ["```text", request, reply, "```"].join("\n");
  return [`Here is a \`${type}\` request, and a possible reply:`, block];
}
