/** The command line of a node's program. */
import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { Node } from "../../../lib/core/node/node.ts";
import { NODE_DEFAULTS } from "../../../lib/core/node/options.ts";
import { SERVE_DEFAULTS } from "../../../lib/core/stdio/options.ts";
import { UsageError } from "../../../lib/util/command_line.ts";
import {
  type Input,
  type Output,
  run,
  serve,
  type Subcommand,
} from "../../../lib/core/stdio/mod.ts";
import { readCommandLine } from "../../../lib/core/stdio/program.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

/** Reads a command line that starts a node. */
async function readNodeCommand(
  args: string[],
  node: Parameters<typeof readCommandLine>[0] = () => {},
) {
  const asked = await readCommandLine(node, args, { name: "mine" });
  if ("text" in asked) throw new Error(`it says ${asked.text}`);
  return asked;
}

/** Records the written text. */
class RecordingOutput implements Output {
  text = "";

  write(bytes: Uint8Array): Promise<number> {
    this.text += new TextDecoder().decode(bytes);
    return Promise.resolve(bytes.length);
  }
}

Deno.test("command-line options become options of Node and serve", async () => {
  const { nodeOptions, serveOptions } = await readNodeCommand([
    "--rpc-timeout=500.5",
    "--reap-interval",
    "1e3",
    "--max-pending=0",
    "--max-running=7",
    "--max-line-bytes=8",
    "--first-msg-id=9",
    "--log-level=debug",
  ]);
  assertEquals(nodeOptions, {
    rpcTimeoutMs: 500.5,
    reapIntervalMs: 1000,
    maxPending: 0,
    maxRunning: 7,
    firstMsgId: 9,
  });
  assertEquals(serveOptions, { maxLineBytes: 8, logLevel: "debug" });
});

Deno.test("without options, Node has its defaults, except for a random `firstMsgId`", async () => {
  const { nodeOptions, serveOptions } = await readNodeCommand([]);
  const { firstMsgId, ...others } = nodeOptions;
  const { rpcTimeoutMs, maxPending, maxRunning } = NODE_DEFAULTS;
  const defaults = { rpcTimeoutMs, maxPending, maxRunning };
  assertEquals(others, { ...defaults, reapIntervalMs: undefined });
  const { maxLineBytes } = SERVE_DEFAULTS;
  assertEquals(serveOptions, { maxLineBytes, logLevel: "info" });
  const again = await readNodeCommand(["--first-msg-id", "random"]);
  assertEquals(again.nodeOptions.firstMsgId === firstMsgId, false);
});

Deno.test("an invalid command line causes a one-line error that names the argument", async () => {
  for (
    const [args, message] of [
      [["--nope"], "Unknown option '--nope' (try --help)"],
      [
        ["--max-pending", "1", "--max-pending", "2"],
        "Option '--max-pending' is given twice (try --help)",
      ],
      [["--version"], "Unknown option '--version' (try --help)"],
      [["extra"], "Unexpected argument 'extra' (try --help)"],
      [
        ["-h=yes"],
        "Unknown option '-h': did you mean --help? (try --help)",
      ],
      [
        ["--max-pendin=1"],
        "Unknown option '--max-pendin': did you mean --max-pending? (try --help)",
      ],
      [
        ["—max-pending", "1"], // an em dash
        "Unknown option '—max-pending': did you mean --max-pending? (try --help)",
      ],
      [
        ["log-level=info"],
        "Unexpected argument 'log-level=info': did you mean --log-level? (try --help)",
      ],
    ] as const
  ) {
    const error = await assertRejects(
      () => readCommandLine(() => {}, args, { name: "mine" }),
      UsageError,
    );
    assertEquals(error.message, message);
  }
});

Deno.test("a number option rejects other values and names its range", async () => {
  const rejects = async (
    kind: string,
    [name, range, ...values]: readonly [string, string, ...string[]],
  ) => {
    for (const value of [...values, "", " ", "1s", "NaN", "Infinity"]) {
      const error = await assertRejects(
        () => readNodeCommand([`${name}=${value}`]),
        UsageError,
      );
      const message = `${name} must be ${kind} ${range}, not '${value}'`;
      assertStringIncludes(error.message, message);
    }
  };
  for (
    const line of [
      ["--rpc-timeout", "1 to 2073600000", "0", "0.9", "-1", "2073600001"],
      ["--reap-interval", "1 to 2073600000", "0", "-0", "2073600000.5"],
    ] as const
  ) await rejects("a number from", line);
  for (
    const line of [
      ["--max-pending", "0 to 1000000000", "-1", "1.5", "1000000001"],
      ["--max-running", "1 to 1000000000", "0", "1.5", "1000000001"],
      ["--max-line-bytes", "1 to 536870912", "0", "1.5", "536870913"],
    ] as const
  ) await rejects("a whole number from", line);
  const ids = ["0 to 4503599627370496", "1.5", "4503599627370497"] as const;
  await rejects("'random' or a whole number from", ["--first-msg-id", ...ids]);
});

Deno.test("the first workload is the default, and a named one is loaded with its own options", async () => {
  const loaded: unknown[] = [];
  const workload = (name: string, more: Partial<Subcommand> = {}) => ({
    does: `does ${name}`,
    load: (values: Readonly<Record<string, string>>) => {
      loaded.push([name, values]);
      return () => {};
    },
    ...more,
  });
  const workloads = {
    first: workload("first", { firstMsgId: 5 }),
    second: workload("second", {
      options: {
        pace: { values: ["slow", "fast"], help: ["how fast"] },
        wait: { ms: 7, help: ["how long"] },
      },
    }),
  };
  const { nodeOptions } = await readNodeCommand([], workloads);
  assertEquals(nodeOptions.firstMsgId, 5);
  await readNodeCommand(["second"], workloads);
  await readNodeCommand(
    ["second", "--pace", "fast", "--wait", "2.5"],
    workloads,
  );
  assertEquals(loaded, [
    ["first", {}],
    ["second", { pace: "slow", wait: "7" }],
    ["second", { pace: "fast", wait: "2.5" }],
  ]);
  const refused = (args: string[], reason: string) =>
    assertRejects(() => readNodeCommand(args, workloads), UsageError, reason);
  await refused(
    ["--pase=fast"],
    "Unknown option '--pase': did you mean mine second --pace? (try --help)",
  );
  await refused(["second", "--pace=x"], "--pace must be one of slow, fast");
  await refused(["second", "--wait=0"], "--wait must be a number from 1 to ");
  await refused(
    ["--rpc-timeout", "5", "second"],
    "the workload must be the first argument: mine second … (try --help)",
  );
  await refused(
    ["third"],
    "there is no workload 'third' (try --help)",
  );
  await refused(
    ["secnod"],
    "there is no workload 'secnod': did you mean second? (try --help)",
  );
});

Deno.test("`help` and `help WORKLOAD` print the same as --help", async () => {
  const load = () => () => {};
  const workloads = {
    first: { does: "counts", load },
    second: { does: "adds", load },
  };
  const says = async (...args: string[]) => {
    const asked = await readCommandLine(workloads, args, { name: "mine" });
    return "text" in asked ? asked.text : undefined;
  };
  assertEquals(await says("help"), await says("--help"));
  assertEquals(await says("help", "second"), await says("second", "--help"));
  assertEquals(await says("help", "-h"), await says("-h"));
  await assertRejects(
    () => says("help", "secnod"),
    UsageError,
    "there is no workload 'secnod': did you mean second?",
  );
  const own = await readCommandLine(
    { help: { does: "helps", load } },
    ["help"],
    { name: "mine" },
  );
  assertEquals("text" in own, false); // a program may have a workload of that name
});

Deno.test("a request of another workload logs one warning that names both workloads", async () => {
  const workload = (...requests: string[]): Subcommand => ({
    does: "",
    requests,
    load: () => (node) => requests.forEach((type) => node.on(type, () => ({}))),
  });
  const workloads = {
    sum: workload("add", "read"),
    set: workload("insert", "read"),
    bag: workload("insert"),
  };
  const { setUp } = await readNodeCommand(["sum"], workloads);
  const logged: string[] = [];
  const test = new TestNode((node) =>
    setUp(node, (level, text) => logged.push(`${level}: ${text}`))
  );
  const codes = [];
  for (const type of ["read", "insert", "insert"]) {
    await test.deliver({ src: "c1", body: { type, msg_id: 1 } });
    codes.push(test.sent()[0]?.body.code);
  }
  assertEquals(codes, [undefined, 10, 10]);
  assertEquals(logged, [
    "warn: this node runs sum but got a request of set or bag, 'insert': start it with mine WORKLOAD",
  ]);
});

Deno.test("run: --help and --version print their text and return 0", async () => {
  const output = new RecordingOutput();
  const setUp = () => {
    throw new Error("no node is wanted");
  };
  const about = { name: "mine", does: "counts", output };
  assertEquals(await run(setUp, { ...about, args: ["-h"] }), 0);
  assertStringIncludes(output.text, "mine: counts\n\n");
  assertStringIncludes(
    output.text,
    "Usage: mine [options]\n\nOptions:\n  --rpc-timeout",
  );
  assertEquals(output.text.includes("--version"), false);
  const version = new RecordingOutput();
  const args = ["--version"];
  await run(setUp, { ...about, version: "1.2", output: version, args });
  assertEquals(version.text, "mine 1.2\n");
});

Deno.test("run: serves a node on the given `input` and `output`", async () => {
  const lines = [
    '{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}\n',
    '{"src":"c1","dest":"n1","body":{"type":"ping","msg_id":2}}\n',
  ];
  const input: Input = {
    read(buffer) {
      const line = lines.shift();
      if (line === undefined) return Promise.resolve(null);
      buffer.set(new TextEncoder().encode(line));
      return Promise.resolve(line.length);
    },
  };
  const output = new RecordingOutput();
  const code = await run(
    (node: Node) => node.on("ping", () => ({ from: node.nodeId })),
    { args: ["--first-msg-id=7", "--log-level=error"], input, output },
  );
  assertEquals(code, 0);
  const bodies = output.text.trim().split("\n")
    .map((line) => JSON.parse(line).body);
  assertEquals(bodies, [
    { type: "init_ok", in_reply_to: 1, msg_id: 7 },
    { type: "ping_ok", from: "n1", in_reply_to: 2, msg_id: 8 },
  ]);
});

Deno.test("run and serve: an unknown option throws a TypeError that lists the known ones", async () => {
  const options: object = { outptu: new RecordingOutput() };
  await assertRejects(
    () => run(() => {}, { args: [], ...options }),
    TypeError,
    "run has no option 'outptu': there are args, ",
  );
  await assertRejects(
    () => serve(new Node(), options),
    TypeError,
    "serve has no option 'outptu': there are input, ",
  );
});
