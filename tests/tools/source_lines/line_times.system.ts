/** The times of lines in Python, Node.js and Deno, against the messages of the same run. */
import { assert, assertEquals } from "@std/assert";
import { TestRun } from "../../../lib/tools/runner/run.ts";
import { listObservableRuntimes } from "../../../lib/tools/source_lines/observable.ts";
import { observedRun } from "../../../lib/tools/source_lines/observed_run.ts";
import { Project } from "../../support/source_project.ts";
import { readArguments } from "../../support/test_command.ts";
import { marked } from "./truth.ts";

const PYTHON = `import json, sys
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        body["type"] = "init_ok"  # init
    else:
        body["type"] = "echo_ok"  # echo
    body["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": "n0", "dest": message["src"], "body": body}), flush=True)
`;
const SCRIPT =
  `require("node:readline").createInterface(process.stdin).on("line", (line) => {
  const { src, body } = JSON.parse(line);
  if (body.type === "init") {
    body.type = "init_ok"; // init
  } else {
    body.type = "echo_ok"; // echo
  }
  body.in_reply_to = body.msg_id;
  console.log(JSON.stringify({ src: "n0", dest: src, body }));
});
`;
const NODES = {
  "python.py": PYTHON,
  "node.cjs": SCRIPT,
  "deno.cjs": `#!/usr/bin/env -S ${Deno.execPath()} run -A\n${SCRIPT}`,
};

for (const [name, source] of Object.entries(NODES)) {
  for (const time of [["--virtual-time"], []]) {
    Deno.test(`${name} ${time}: a line runs between its request and its reply`, async () => {
      using project = new Project({ [name]: source });
      const bin = project.path(name);
      if (source.startsWith("#!")) Deno.chmodSync(bin, 0o755);
      const test = "-w echo --time-limit 1 --rate 10 --node-count 1".split(" ");
      const command = readArguments([...test, ...time, "--bin", bin]);
      assert(command !== "help");
      const runtimes = listObservableRuntimes(command.options.bin, undefined);
      const { processes, result: { messages } } = await observedRun(
        { ...command.options, seed: 1 },
        { source: undefined, runtimes, isStuck: false },
        (options, machine) =>
          new TestRun(options, machine, { print() {} }).run(),
      );
      const { report } = processes.find(({ node }) => node === "n0")!;
      const lineOf = (comment: string) =>
        report!.counts![0]!.lines!.find(({ line }) =>
          line === marked(source, comment)[0]
        )!;
      const timesOf = (isReply: boolean) =>
        messages.filter(({ src }) => (src === "n0") === isReply)
          .map(({ sentUs }) => sentUs / 1000);
      const [requests, replies] = [timesOf(false), timesOf(true)];
      const { count, firstMs = NaN, lastMs = NaN } = lineOf("echo");
      assert(lineOf("init").lastMs! < 0);
      assertEquals(count, requests.length);
      // In real time, the observer's own timer uses up JavaScript's exact periods.
      const errorMs = time.length === 0 && name.endsWith(".cjs") ? 100 : 0;
      const isBetween = (ms: number, at: number) =>
        requests.at(at)! - errorMs <= ms && ms <= replies.at(at)! + errorMs;
      assert(isBetween(firstMs, 0), `${firstMs}`);
      assert(isBetween(lastMs, -1), `${lastMs}`);
    });
  }
}
