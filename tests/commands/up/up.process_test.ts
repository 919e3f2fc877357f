/** The command lines of `gyre up` and `gyre ask`, up to the point at which they would connect, and the workloads that `gyre up` runs. */
import { match } from "node:assert/strict";
import { join } from "node:path";
import { assertEquals } from "@std/assert";
import { main as ask } from "../../../lib/commands/ask/main.ts";
import type { Command } from "../../../lib/commands/commands.ts";
import { SUBCOMMANDS } from "../../../lib/commands/nodes.ts";
import { UP } from "../../../lib/commands/up/flags.ts";
import { main as up } from "../../../lib/commands/up/main.ts";
import { chooseProgram } from "../../../lib/commands/up/program.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { runMain } from "../../support/run_script.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../support/languages/fakes.ts";
import { refusal, words } from "../helpers.ts";

const SELF = { typed: ["gyre"], version: "0", file: "deno", args: ["main.ts"] };
const programFor = (line: string) =>
  chooseProgram(parseWithoutHelp(UP, words(line)), SELF);

async function errorsOf(main: Command, lines: string[]) {
  const errors = [];
  for (const line of lines) {
    const { code, stderr } = await runMain(main, ...words(line));
    assertEquals(code, 2, line);
    errors.push(stderr.replace(" (try --help)\n", ""));
  }
  return errors;
}

test("up: a workload runs in Gyre itself, under a name that includes its variant", () => {
  assertEquals(
    programFor("kafka -- --log raft --journal data --heartbeat 5"),
    {
      file: "deno",
      args: [
        "main.ts",
        "kafka",
        "--log",
        "raft",
        "--journal",
        "data",
        "--heartbeat",
        "5",
      ],
      workload: "kafka --log raft",
      journals: "data",
      command: "gyre kafka --log raft --journal data --heartbeat 5",
    },
  );
  assertEquals(programFor("kafka -- --log gossip").workload, "kafka");
  assertEquals(
    programFor("txn-rw-register -- --on gossip").workload,
    "txn-rw-register",
  );
  assertEquals(
    programFor("txn-rw-register -- --on raft").workload,
    "txn-rw-register --on raft",
  );
});

test("up: Raft nodes get a journal unless the user declines, and other nodes get none", () => {
  const usual = (workload: string) => join("gyre-data", "gyre", workload);
  const expected = {
    "lin-kv": usual("lin-kv"),
    "txn-list-append": usual("txn-list-append"),
    "kafka -- --log raft": usual("kafka"),
    "txn-rw-register -- --on=raft": usual("txn-rw-register"),
    "lin-kv --cluster shop": join("gyre-data", "shop", "lin-kv"),
    "lin-kv --journals data": "data",
    "lin-kv --in-memory": undefined,
    "kafka": undefined,
    "txn-rw-register -- --on gossip": undefined,
    "broadcast --in-memory": undefined,
  };
  for (const [line, directory] of Object.entries(expected)) {
    const { journals, args } = programFor(line);
    assertEquals(journals, directory, line);
    assertEquals(
      args.filter((arg) => arg.startsWith("--journal")),
      directory ? [`--journal=${directory}`] : [],
    );
  }
});

test("up: options about the data that can't take effect are refused", async () => {
  assertEquals(
    await errorsOf(up, [
      "lin-kv --in-memory --journals d",
      "lin-kv --in-memory -- --journal d",
      "kafka --journals d",
      "--in-memory -- ./node",
    ]),
    [
      "gyre up: --in-memory keeps no journals, but d is given for them: leave out one of the two",
      "gyre up: --in-memory keeps no journals, but d is given for them: leave out one of the two",
      "gyre up: --journals needs Raft: these nodes of kafka store no state",
      "gyre up: --in-memory is for Gyre's own nodes: a program decides itself where it keeps its data",
    ],
  );
});

test("up: a program of the user follows the dashes", () => {
  const file = Deno.execPath();
  const parsed = parseWithoutHelp(UP, ["--", file, "a", "b"]);
  assertEquals(chooseProgram(parsed, SELF), {
    file,
    args: ["a", "b"],
    journals: undefined,
    command: `${file} a b`,
  });
});

test("up: the ids are trimmed, and there are three by default", () => {
  assertEquals(parseWithoutHelp(UP, []).values.nodes, ["n1", "n2", "n3"]);
  assertEquals(parseWithoutHelp(UP, ["--nodes", "a, b"]).values.nodes, [
    "a",
    "b",
  ]);
});

test("up: wrong arguments are refused before anything starts", async () => {
  assertEquals(
    await errorsOf(up, [
      "",
      "lin-kw x",
      "echo x",
      "echo --journal d",
      "nothing --journal d",
      "echo --nodes a,a",
      "echo --nodes a.b",
      "echo --only n1,n4",
      "echo --cluster a*",
    ]),
    [
      "gyre up: name a workload, such as gyre up lin-kv, or a program, such as gyre up -- ./node",
      "gyre up: there is no workload 'lin-kw': did you mean lin-kv? (a program comes after --, as in gyre up -- lin-kw x)",
      "gyre up: Unexpected argument 'x' (arguments of the node come after --, as in gyre up echo -- x)",
      "gyre up: Unknown option '--journal': did you mean --journals?",
      "gyre up: Unknown option '--journal': did you mean --journals?",
      "gyre up: --nodes names a node twice: a,a",
      `gyre up: --nodes must consist of letters, digits, - and _, and not be "up", got 'a.b'`,
      "gyre up: --only names n4, which is not one of the nodes n1,n2,n3: add it to --nodes",
      `gyre up: --cluster must consist of letters, digits, - and _, and not be "up", got 'a*'`,
    ],
  );
  match(
    (await errorsOf(up, ["-- ./missing-program"]))[0]!,
    /missing-program.* not exist/,
  );
});

test("up: a recovery needs one of the nodes, its journal, and no --new", async () => {
  assertEquals(
    await errorsOf(up, [
      "lin-kv --recover n1",
      "lin-kv --recover n9@k3x9",
      "lin-kv --recover n1@k3x9 --new",
      "lin-kv --recover n1@k3x9 --in-memory",
    ]),
    [
      "gyre up: --recover must be a node and the id of its cluster, such as n2@k3x9, got 'n1': start the nodes without it, and gyre status prints the value",
      "gyre up: --recover names n9, which is not one of the nodes n1,n2,n3",
      "gyre up: --recover keeps the data, and --new starts without it: leave out one of them",
      "gyre up: --recover needs the journals: use a workload with Raft and without --in-memory, or add --journals DIR for a program",
    ],
  );
});

test("ask: it needs a valid node and a type", async () => {
  assertEquals(await errorsOf(ask, ["", "n1", "n.1 read"]), [
    "gyre ask: name a node and the type of a request, such as gyre ask n1 read key=x",
    "gyre ask: name a node and the type of a request, such as gyre ask n1 read key=x",
    `gyre ask: the node must consist of letters, digits, - and _, and not be "up", got 'n.1'`,
  ]);
});

posixTest("up: a program without a slash is looked up in PATH", async () => {
  const folder = folderWith({ "tool": "#!/bin/sh" });
  using _ = withVariables({ PATH: folder });
  assertEquals(programFor("-- tool").file, join(folder, "tool"));
  match(await refusal(() => programFor("-- ./tool")), /does not exist/);
});

const TIMEOUTS = {
  "election-timeout": "400",
  "heartbeat": "50",
  "request-timeout": "2000",
};
/** Matches the types of the messages between nodes. Those of Raft's paper are in camel case. */
const BETWEEN_NODES = /^gossip$|^raft_|[A-Z]/;

test("workloads: each lists exactly the requests of clients that its node handles", async () => {
  for (const [name, { load, requests }] of Object.entries(SUBCOMMANDS)) {
    const setUp = await load(TIMEOUTS);
    const handled: string[] = [];
    new TestNode((node) => {
      using _ = replaced<object>(node, {
        on: (type: string) => handled.push(type),
      });
      setUp(node);
    }, { init: false });
    const ofClients = handled.filter((type) => !BETWEEN_NODES.test(type));
    assertEquals(requests?.toSorted(), ofClients.sort(), name);
  }
});

test("workloads: a journal's folder that can't be used is refused before the node starts", async () => {
  const journal = join(folderWith({ file: "" }), "file");
  const load = () => SUBCOMMANDS["lin-kv"]!.load({ ...TIMEOUTS, journal });
  match(await refusal(load), /^--journal can't use .*file: E[A-Z]+/);
});
