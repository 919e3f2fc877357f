/** Whether a program knows a workload, if it doesn't simply answer or refuse. */
import { assertEquals } from "@std/assert";
import { createExaminer } from "../../../lib/tools/runner/knowledge.ts";
import type { Reaction } from "../../../lib/tools/runner/reaction.ts";

type React = (type: string, fields: object) => Partial<Reaction>;

const knowledgeOfEcho = (react: React) => knowledgeOf("echo", react);
const refusal = (text = "") => ({ reply: { type: "error", code: 10, text } });

async function knowledgeOf(workload: string, react: React) {
  const examine = createExaminer(({ type, ...fields }) =>
    Promise.resolve({
      type,
      reply: undefined,
      hasExited: false,
      lines: [],
      sent: new Set(),
      ...react(type, fields),
    })
  );
  return (await examine(workload)).kind;
}

Deno.test("knowledge: a program that doesn't start is not said to lack the workload", async () => {
  const start = { type: "init", hasExited: true };
  assertEquals(await knowledgeOfEcho(() => start), "no-init");
  assertEquals(
    await knowledgeOfEcho(() => ({
      ...start,
      lines: ["usage: node WORKLOAD"],
    })),
    "usage",
  );
  assertEquals(
    await knowledgeOfEcho((type) => type === "echo" ? {} : start),
    "known",
  );
});

Deno.test("knowledge: a log line is a refusal only if a handled request doesn't get it", async () => {
  const logging = (handled: string) => (type: string) =>
    type === "generate"
      ? { reply: { type: "generate_ok" }, lines: [handled] }
      : { lines: ["got a message"] };
  assertEquals(await knowledgeOfEcho(logging("done")), "refused");
  assertEquals(await knowledgeOfEcho(logging("got a message")), "silent");
});

Deno.test("knowledge: a refusal may quote the request, in any order, and with numbers and suggestions", async () => {
  let count = 0;
  const kind = await knowledgeOf("kafka", (type, fields) => {
    const words = [type, ...Object.keys(fields), `id${count++}`];
    const suggestion = type === "send" ? " Did you mean: sent?" : "";
    const line = (count % 2 ? words : words.reverse()).join(" ");
    return {
      ...refusal(`${type}.${suggestion}`),
      lines: Array(count).fill(line),
    };
  });
  assertEquals(kind, "refused");
});

Deno.test("knowledge: any lasting difference from a made-up request shows a handler", async () => {
  const differences: Partial<Reaction>[] = [
    { exitCode: 1 },
    { reply: { type: "error", code: 13, text: "" } },
    { sent: new Set(["read"]) },
    { lines: ["error"] },
  ];
  for (const difference of differences) {
    for (const differing of ["echo", "rpub"]) {
      assertEquals(
        await knowledgeOfEcho((type) => ({
          ...refusal(),
          ...type === differing ? difference : {},
        })),
        "known",
      );
    }
  }
});

Deno.test("knowledge: a difference must show five times, or twice if a request gets no reply", async () => {
  const differsFor = (tries: number, usual: Partial<Reaction>) =>
    knowledgeOfEcho((type) =>
      type === "echo" && tries-- > 0 ? { ...usual, exitCode: 1 } : usual
    );
  assertEquals(
    [await differsFor(4, refusal()), await differsFor(5, refusal())],
    ["refused", "known"],
  );
  assertEquals(
    [await differsFor(1, {}), await differsFor(2, {})],
    ["silent", "known"],
  );
  assertEquals(await differsFor(2, { hasExited: true }), "refused");
});

Deno.test("knowledge: one of a workload's own requests is enough", async () => {
  const types = {
    "unique-ids": ["generate"],
    "broadcast": ["topology", "broadcast"],
    "g-counter": ["add"],
    "kafka": ["send", "poll", "commit_offsets", "list_committed_offsets"],
    "txn-rw-register": ["txn"],
  };
  for (const [workload, own] of Object.entries(types)) {
    for (const handled of own) {
      const react = (type: string) =>
        type === handled ? { reply: { type: `${type}_ok` } } : refusal();
      assertEquals(await knowledgeOf(workload, react), "known");
    }
  }
});

Deno.test("knowledge: a read belongs to a counter if it returns a number, or asks a service in a program without topology", async () => {
  const withRead = (
    read: Partial<Reaction>,
    others: Record<string, Partial<Reaction>> = {},
    workload = "g-counter",
  ) =>
    knowledgeOf(workload, (type) => ({ read, ...others })[type] ?? refusal());
  const counts = { reply: { type: "read_ok", value: 0 } };
  const asks = { ...refusal(), sent: new Set(["read"]) };
  assertEquals(await withRead(counts), "known");
  assertEquals(await withRead(counts, {}, "echo"), "refused");
  assertEquals(
    await withRead({ reply: { type: "read_ok", value: [] } }),
    "refused",
  );
  assertEquals(await withRead(asks), "known");
  assertEquals(await withRead(refusal("oops")), "refused");
  assertEquals(
    await withRead(asks, { topology: { reply: { type: "topology_ok" } } }),
    "refused",
  );
});

Deno.test("knowledge: a usage counts only if the program has exited", async () => {
  assertEquals(
    await knowledgeOfEcho(() => ({ type: "init", lines: ["usage: a"] })),
    "no-init",
  );
});
