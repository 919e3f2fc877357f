/** A replay of a run that has failed: its waits, its marks, and its claim. */
import { assert, assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { fileURLToPath } from "node:url";
import type { Blame } from "../../../lib/testing/causes/pointers.ts";
import { readScript } from "../../../lib/tools/debugging/node_script.ts";
import { Replay } from "../../../lib/tools/debugging/replay.ts";
import { ReplayView } from "../../../lib/tools/debugging/replay_view.ts";
import { openRun } from "../../../lib/tools/debugging/stored_run.ts";
import { plainText } from "../../../lib/tools/util/plain_text.ts";
import { inFolder } from "../../support/commands/folder.ts";
import { test } from "../../support/permissions.ts";
import { message, RUN, storeOf } from "../../support/debugging/runs.ts";

const TICKER = fileURLToPath(new URL("ticker.mjs", import.meta.url));
const REPEATED = /has repeated the run/;

/** An operation and its reply. All have the time 0 by default, as in a shrunk run. */
function operation(op: number, type: string, fields = {}, t = 0) {
  return [
    message(t, "c1", "n0", { type, ...fields, msg_id: op }, { op }),
    message(t, "n0", "c1", { type: `${type}_ok`, in_reply_to: op }),
  ] as const;
}

/** Each run ends with a request, whose reply shows that the node has sent everything else. */
async function replay(
  events: readonly object[],
  blame: Partial<Blame>,
  { args = [] as string[], showsAll = false, wasWatched = true } = {},
) {
  const all = [
    ...operation(900, "init"),
    ...events,
    ...operation(901, "read", {}, 9000),
  ];
  const header = {
    blame: { node: "n0", atMs: 0, operations: [], messages: [], ...blame },
  };
  const lines: string[] = [];
  await inFolder(storeOf(all, header), async (folder) => {
    const script = await readScript(await openRun(`${folder}/${RUN}`), "n0");
    const view = new ReplayView(
      script,
      (line) => lines.push(plainText(line)),
      { showsAll },
    );
    const program = {
      bin: Deno.execPath(),
      args: ["run", "-A", TICKER, ...args],
    };
    const now = () => Promise.resolve();
    const waits = { timeoutMs: 30_000, started: now, finished: now };
    view.conclude(
      await new Replay(script, program, view, waits).run(),
      { wasWatched },
    );
  });
  return lines.join("\n");
}

test("a replay waits for init_ok and for a ticker's lost message, and claims the failure only without a retry", async () => {
  const events = [
    ...operation(1, "broadcast", { message: 7 }),
    message(
      500,
      "n0",
      "n1",
      { type: "batch", values: [6, 7] },
      { arrived: [], lost: "partition" },
    ),
  ];
  const blame = {
    messages: [4],
    symptom: { kind: "withheld", value: 7, dest: "n1" },
  } as const;
  match(
    await replay(events, blame),
    /\[7\]\} to n1 {2}<- the lost message\n[^]*got read[^]* 0 different\.\n.*n0 sent no further message with 7 to n1/,
  );
  match(
    await replay(events, blame, { args: ["retries"] }),
    /has not shown again: n0 sent 7 to n1 more often than in the run\.$/m,
  );
  match(await replay(events, blame, { wasWatched: false }), /can't tell/);
  match(await replay(events, { ...blame, node: "n1" }), /points to n1/);
});

test("the same replies don't repeat a data race", async () => {
  const text = await replay(operation(1, "generate"), { isRace: true });
  match(text, /0 different\.\nThe run has a race/);
});

test("a replay repeats a crash only with the same error, and a hang only without a reply", async () => {
  const text = `error: Uncaught (in promise) Error: oops (${new URL(
    "ticker.mjs",
    import.meta.url,
  )}:1:1)`;
  for (
    const [type, symptom] of [
      ["crash", { kind: "crash", text }],
      ["hang", {
        kind: "silence",
      }],
    ] as const
  ) {
    const [request] = operation(1, type);
    const blame = { operations: [1], symptom };
    match(await replay([request], blame), REPEATED);
    const other = await replay([request], blame, { args: ["other"] });
    match(other, /has not shown again\.$/m);
    doesNotMatch(other, REPEATED);
  }
});

test("a replay marks the failing operation, and folds the distant ones unless it shows all", async () => {
  const events = Array.from(
    { length: 60 },
    (_, i) => operation(i, "echo", {}, i),
  ).flat();
  const blame = {
    atMs: 50,
    operations: [50],
    symptom: { kind: "messages" },
  } as const;
  const text = await replay(events, blame);
  match(text, /lines folded.*\n.*operation 45: /);
  assertEquals(text.match(/\d+(?=: .* <- the failing operation)/g), [
    "50",
    "50",
  ]);
  match(text, REPEATED);
  assert(!text.includes("operation 20:"));
  match(await replay(events, blame, { showsAll: true }), /operation 20:/);
  const wrong = events.with(
    101,
    message(50, "n0", "c1", { type: "echo_ok", bug: 1, in_reply_to: 50 }),
  );
  match(
    await replay(wrong, blame),
    /DIFFERS[^]*has not shown again with the same messages\.$/m,
  );
});

test("a wrong line with another msg_id is the same failure, and the ignored reply after it doesn't differ", async () => {
  const text = '{"src":"n0","dest":"n5","body":{"type":"gossip","msg_id":1}}';
  const output = await replay([
    operation(1, "misaddress")[0],
    { t: 9000, e: "rejected", node: "n0", text },
  ], { symptom: { kind: "misprint", text } });
  match(
    output,
    /to n5 {2}<- part of[^]* 0 different\.\nThe failure has shown again/,
  );
});

test("a replay that ends before the failing input can't tell whether the node still fails", () => {
  const symptom = { kind: "crash", text: "oops" };
  const blame = { node: "n0", atMs: 0, operations: [], messages: [], symptom };
  return inFolder(storeOf(operation(1, "init"), { blame }), async (folder) => {
    const script = await readScript(await openRun(`${folder}/${RUN}`), "n0");
    const lines: string[] = [];
    new ReplayView(script, (line) => lines.push(line))
      .conclude({ missing: script.awaited[0], isCancelled: false });
    match(lines.join("\n"), /can't tell/);
  });
});
