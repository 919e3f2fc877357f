import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { readCommandLine } from "../../../lib/core/stdio/program.ts";
import { describeProgram } from "../../../lib/core/stdio/program_help.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

const load = () => () => {};
const options = {
  mode: { help: ["a", "b"], values: ["x", "y"] },
  wait: { help: [], ms: 5 },
  dir: { help: [], text: "DIR" },
};
const workloads = {
  first: { does: "one", requests: ["a"], firstMsgId: 0, options, load },
  second: { does: "two", requests: ["b"], options, load },
  third: { does: "three", load },
};
const PROGRAM = {
  name: "app",
  workloads,
  workload: workloads.first,
  workloadArgument: undefined,
};

Deno.test("program help: a workload's help has its name, and its first two options in the summary", () => {
  const { name, does, common, flags } = describeProgram({
    ...PROGRAM,
    workloadArgument: "first",
  });
  assertEquals(
    [name, does, common],
    ["app first", "one", [
      "mode",
      "wait",
      "rpc-timeout",
      "log-level",
    ]],
  );
  assertEquals(Object.keys(options).map((option) => flags[option]!.value), [
    "x|y",
    "MS",
    "DIR",
  ]);
  assertEquals(flags["mode"]!.help, "a\nb");
});

Deno.test("program help: the overview lists the workloads, with their first message ids", () => {
  const { does, usage, lists, flags, notes, examples, common } =
    describeProgram(PROGRAM);
  assertEquals(
    [does, usage, common!.length],
    ["", ["[WORKLOAD] [options]"], 4],
  );
  assertEquals(lists, {
    Commands: {},
    Workloads: { first: "one", second: "two", third: "three" },
  });
  assertEquals(
    flags["first-msg-id"]!.default,
    "random; 0 for the workload first",
  );
  assertStringIncludes(notes![0]!, "'app WORKLOAD --help'");
  assertEquals(Object.values(examples!), [
    "< input.jsonl",
    "--rpc-timeout 500",
    "--log-level debug",
  ]);
});

Deno.test("program help: commands take the place of options in the summary", () => {
  const own = { commands: { test: "tests" }, examples: { try: "test" } };
  const { usage, common, examples } = describeProgram({ ...PROGRAM, ...own });
  assertEquals(
    [usage, common, examples],
    [["[WORKLOAD | COMMAND] [options]"], [], own.examples],
  );
});

Deno.test("program: a workload gets the defaults of its options, and nothing for a text", async () => {
  let given: unknown;
  function remember(values: unknown) {
    given = values;
    return () => {};
  }
  await readCommandLine(
    { only: { does: "", options, load: remember } },
    [],
    PROGRAM,
  );
  assertEquals(given, { mode: "x", wait: "5" });
});

Deno.test("program: an option of several workloads suggests the first", async () => {
  await assertRejects(
    () => readCommandLine(workloads, ["third", "--mode"], PROGRAM),
    Error,
    "did you mean app first --mode?",
  );
});

Deno.test("program: it needs a workload", async () => {
  await assertRejects(
    () => readCommandLine({}, [], PROGRAM),
    TypeError,
    "without workloads",
  );
});

Deno.test("program: only a workload that lists its requests names the owner of others", async () => {
  async function refusalBy(workload: string) {
    const command = await readCommandLine(workloads, [workload], PROGRAM);
    assert("setUp" in command);
    const texts: unknown[] = [];
    const test = new TestNode((node) =>
      command.setUp(node, (_level, text) => texts.push(text))
    );
    await test.deliver({ src: "c1", body: { type: "b", msg_id: 1 } });
    return [...texts, test.sent()[0]!.body["text"]];
  }
  assertEquals(await refusalBy("first"), [
    "this node runs first but got a request of second, 'b': start it with app second",
    "first does not support requests of type 'b'",
  ]);
  assertEquals(await refusalBy("third"), ['message type "b" is not supported']);
});
