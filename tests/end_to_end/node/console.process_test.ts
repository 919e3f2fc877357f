import { assert, assertEquals } from "@std/assert";
import { type Json, NodeProcess } from "../../support/node_process.ts";
import { test } from "../../support/permissions.ts";

/** Runs a node that uses all of console; returns its messages, and its stderr without the log. */
async function talk(...args: string[]): Promise<[Json[], string[]]> {
  const node = new NodeProcess(
    "tests/end_to_end/node/talkative_node.ts",
    ...args,
  );
  const init = { type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1"] };
  await node.request(init);
  await node.request({ type: "talk", msg_id: 2 });
  const { rest, stderr } = await node.end();
  assertEquals(rest.pop(), "served"); // printed after `serve` has ended
  const said = stderr.split("\n").filter((line) =>
    line !== "" && !/^(n1|node|maelstrom-node (-|n1)) info: /.test(line)
  );
  return [rest, said];
}

test("while a node is served, all console methods print to stderr", async () => {
  const [messages, said] = await talk();
  assertEquals(messages.map(({ body }) => body.type), ["init_ok", "talk_ok"]);
  const times = said.splice(-5, 2);
  for (const time of times) {
    assert(/^time: \d+\.\d{3} ms( more)?$/.test(time), time);
  }
  assertEquals(said, [
    "log formatted { a: 1 }",
    "info",
    "debug",
    "{ dir: 1 }",
    "dirxml",
    "[ { table: 1 } ]",
    "group",
    "group collapsed",
    "count: 1",
    "count: 2",
    "count: 1",
    "time: no such timer",
    "warn",
    "error",
  ]);
});

test("while a node is served, console methods replaced by the program are kept", async () => {
  const [messages, said] = await talk("--own");
  assertEquals(messages.at(-1)!.body.mine, ["info"]);
  assertEquals(said.includes("info"), false);
});

test("run: console output during loading and setUp goes to stderr", async () => {
  const [messages, said] = await talk("--run");
  assertEquals(messages.map(({ body }) => body.type), ["init_ok", "talk_ok"]);
  assertEquals(said.slice(0, 3), [
    "loading",
    "setting up",
    "log formatted { a: 1 }",
  ]);
});
