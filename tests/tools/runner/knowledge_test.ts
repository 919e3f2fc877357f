/** Whether a program knows a workload, if it doesn't simply answer or refuse. */
import { assertEquals } from "@std/assert";
import { examiner } from "../../../lib/tools/runner/knowledge.ts";
import type { Reaction } from "../../../lib/tools/runner/reaction.ts";

async function knowledgeOfEcho(react: (type: string) => Partial<Reaction>) {
  const examine = examiner(({ type }) =>
    Promise.resolve({
      type,
      reply: undefined,
      hasExited: false,
      lines: [],
      sent: new Set(),
      ...react(type),
    })
  );
  return (await examine("echo")).kind;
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
