/** `gyre replay` with a real process. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { inFolder } from "../../support/commands/folder.ts";
import { test } from "../../support/permissions.ts";
import { gyre, message, storeOf } from "../../support/debugging/runs.ts";
import { ADDITION, program, start } from "./addition.ts";

async function replay(events: object[], args: string[] = [], input = "") {
  let result!: Awaited<ReturnType<typeof gyre>>;
  await inFolder(storeOf(events, { program }), async (folder) => {
    result = await gyre(folder, ["replay", "n0", ...args], input);
  });
  return result;
}

const inMode = (mode: string) => ["--", ...program.args, mode];

test("replay repeats a node's replies, with this time's ids and without the clock", async () => {
  const { code, stdout } = await replay(ADDITION);
  match(stdout, /^Started n0: .*deno.* run -A .*counter\.mjs.?\n/);
  assertEquals(
    stdout.split("\n").slice(3).filter((line) => !/logged: read 5$/.test(line)),
    [
      '  0.000 s  operation 0: n0 got add {"delta":2} from c1',
      '           n0 sent read {"key":"sum"} to lin-kv',
      '3600.000 s  n0 got read_ok {"value":5} from lin-kv',
      '           operation 0: n0 replied add_ok {"sum":2} to c1',
      "Replies to clients: 2 as in the stored run, 0 different.",
      "",
    ],
  );
  assertStringIncludes(stdout, "n0 logged: read 5");
  assertEquals(code, 0);
});

test("replay marks a reply that differs", async () => {
  const { code, stdout } = await replay(ADDITION, inMode("fixed"));
  match(
    stdout,
    /add_ok \{"sum":7\} to c1\n +DIFFERS: the stored reply is add_ok \{"sum":2\}\n/,
  );
  assertStringIncludes(stdout, "1 as in the stored run, 1 different");
  match(
    stdout,
    /is for operation 0\.\nDifferences come from .*\nOnly a new run/,
  );
  assertEquals(code, 1);
});

test("replay says where a node leaves the run, and what it waits for", async () => {
  const { code, stdout } = await replay(ADDITION, [
    "--timeout",
    "3",
    ...inMode("syncs"),
  ]);
  assertStringIncludes(
    stdout,
    'Waiting for message 3: at 0.001 s, n0 sent read {"key":"sum"} to lin-kv.\n',
  );
  assertStringIncludes(stdout, "n0 has left the stored run at message 3");
  assertStringIncludes(
    stdout,
    'n0 sent write {"key":"sync"} to lin-kv, and the stored run has no reply to that',
  );
  assertEquals(code, 1);
});

test("replay says that a fix's further request has got no reply", async () => {
  const { stdout } = await replay(ADDITION, inMode("retries"));
  match(
    stdout,
    /\nn0 sent read \{"key":"sum"\} to lin-kv, and got no reply: .*\nReplies .*\nOnly a new run can check a fix\.\n$/,
  );
});

test("the same replies after another request don't count as a repeated run", async () => {
  const { stdout } = await replay(ADDITION, inMode("asks-more"));
  match(
    stdout,
    /another content\.\n.* 0 different\.\nOnly a new run can check a fix\.\n$/,
  );
});

test("replay shows a crash, and --wait prints the process id", async () => {
  const { code, stdout } = await replay(ADDITION, [
    "--wait",
    ...inMode("crashes"),
  ], "\n");
  match(
    stdout,
    /\nIts process id is \d+\. Attach a debugger, then press Enter\.\n.* got init/,
  );
  match(
    stdout,
    /n0 logged: .*no additions[^]*n0 exited with code 1 after message 2\./,
  );
  assertEquals(code, 1);
});

test("in a replay, a set may have another order, and a node that crashed starts again", async () => {
  const tell = (t: number, value: number) => [
    message(t, "n1", "n0", { type: "tell", message: value, msg_id: t }),
    message(t + 1, "n0", "n1", { type: "tell_ok", in_reply_to: t }),
  ];
  const read = (t: number, messages: number[]) => [
    message(t, "c1", "n0", { type: "read", msg_id: t }),
    message(t + 1, "n0", "c1", { type: "read_ok", messages, in_reply_to: t }),
  ];
  const { stdout } = await replay([
    ...[start(-2, "c0"), tell(2, 1), tell(4, 2), read(6, [1, 2])].flat(),
    { t: 8, e: "fault", kind: "crash", node: "n0", until: 9 },
    ...[start(10, "c2"), read(12, []), tell(14, 3), read(16, [4])].flat(),
  ]);
  assertEquals(stdout.match(/^Started/gm)!.length, 2);
  assertEquals(stdout.match(/DIFFERS.*/g), [
    'DIFFERS: the stored reply is read_ok {"messages":[4]}; only then: [4], only now: [3]',
  ]);
});

test("replay starts the program of a run only if that is in store/", () => {
  const [text] = Object.values(storeOf(ADDITION, { program })) as [string];
  return inFolder(
    { "mail/messages.jsonl": text, "store/x": "" },
    async (folder) => {
      const refused = await gyre(folder, ["replay", "n0", "mail"]);
      assertStringIncludes(refused.stderr, "name one with --bin");
      assertEquals([refused.code, refused.stdout], [2, ""]);
      const named = await gyre(folder, [
        "replay",
        "n0",
        "mail",
        "--bin",
        program.bin,
        ...inMode("fixed"),
      ]);
      assertStringIncludes(named.stdout, "DIFFERS");
    },
  );
});

test("a replay ends by itself if a node with a ticker sends its requests in another order", async () => {
  const read = (key: string, id: number) => [
    message(1, "n0", "lin-kv", { type: "read", key, msg_id: id }),
    message(1, "lin-kv", "n0", { type: "read_ok", in_reply_to: id }),
  ];
  const events = [
    ...ADDITION.slice(0, 3),
    ...read("sum", 1),
    ...read("other", 2),
  ];
  const { code, stdout } = await replay(events, inMode("swaps"));
  match(
    stdout,
    /left the stored run at message 3.*\n.*"other".* only later, as message 5/,
  );
  assertEquals(code, 1);
});
