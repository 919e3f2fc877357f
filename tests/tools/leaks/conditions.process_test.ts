/** Leaks that need a silent service or an earlier loss, memory that stays for long, and errors that aren't the node's. */
import { doesNotMatch, match } from "node:assert/strict";
import { assertEquals } from "@std/assert";
import { verdictLines } from "../../../lib/tools/leaks/words.ts";
import type { LeakOptions } from "../../../lib/tools/leaks/sample.ts";
import { PROBE_MARK } from "../../../lib/tools/languages/shared/probe.ts";
import { test } from "../../support/permissions.ts";
import { experiment, type Setting } from "../../support/leaks/experiment.ts";
import type { Host, Program } from "../../support/leaks/fake_machine.ts";
import { PLAIN, programOf } from "../../support/leaks/fake_nodes.ts";
import { statementLines } from "../../../lib/tools/diagnosis/words/note.ts";

const CALLBACK = { file: "node.go", line: 5 };
const QUEUED = { file: "node.go", line: 6, unit: "goroutine" };
const WAITING = { file: "node.go", line: 7, unit: "goroutine" };

const run = (program: Program, setting: Setting = {}) =>
  experiment(program, { tableLimit: 300, ...setting });

/** Makes a call for each request, and answers at once. */
const calling =
  (dest: string, deadlineMs: number, onTimeout = (_: Host) => {}): Program =>
  (host) => {
    const pending = new Map<number, () => void>();
    let lastId = 0;
    const end = (id: number) => {
      pending.get(id)?.();
      return pending.delete(id);
    };
    return ({ type, msg_id, in_reply_to }, src) => {
      if (in_reply_to) return end(in_reply_to);
      const id = ++lastId;
      pending.set(id, host.heap.allocate(CALLBACK, 100));
      host.after(deadlineMs, () => end(id) && onTimeout(host));
      host.send(dest, { type: "read", key: 1, msg_id: id });
      host.send(src, { type: `${type}_ok`, in_reply_to: msg_id });
    };
  };

test("leaks: a callback that stays only if a service doesn't answer is a leak with that condition", async () => {
  const { text, verdict } = await run(calling("seq-kv", 1e12));
  match(
    text,
    /^Leak, but only if a service doesn't answer: each RPC that gets no reply leaves 100 bytes behind.*\n {2}node.go:5 [^]*only with --strict/,
  );
  assertEquals("needsSilentService" in verdict, true);
});

test("leaks: with a deadline, a silent service passes, and is not called unchecked", async () => {
  const { text } = await run(calling("seq-kv", 2000));
  match(
    text,
    /^No leak: .*\n\d+ requests to a service that didn't answer caused no lasting growth/,
  );
  doesNotMatch(text, /Not checked: .*services/);
});

test("leaks: a node that fails beside a silent service keeps its pass, which says why that was not checked", async () => {
  const failing = calling(
    "seq-kv",
    2000,
    ({ send }) => send("nobody", { type: "help" }),
  );
  match(
    (await run(failing)).text,
    /^No leak: [^]*requests to services that get no reply \(in that run, n\d printed a message to 'nobody'/,
  );
});

test("leaks: requests that queue behind one lost call leak only after a loss", async () => {
  const locking: Program = ({ heap, send, peers }) => {
    const queue: (() => void)[] = [];
    let endWait = () => {};
    const callNext = () => {
      endWait = heap.allocate(WAITING, 2048);
      send(peers[0]!, { type: "tell", msg_id: 1 });
    };
    return ({ type, msg_id, in_reply_to }, src) => {
      if (in_reply_to) {
        endWait();
        queue.shift()!();
        return queue.length > 0 && callNext();
      }
      send(src, { type: `${type}_ok`, in_reply_to: msg_id });
      if (
        type === "broadcast" && queue.push(heap.allocate(QUEUED, 2048)) === 1
      ) callNext();
    };
  };
  match(
    (await run(locking)).text,
    /^Leak: once a message has got lost, each further request leaves 1 goroutine behind.*\n {2}node.go:6 .*\nThe same run without loss kept nothing there\.\nSince the loss, .*\n {2}node.go:7 +3 goroutines\n/,
  );
});

test("leaks: memory that stays for long is measured, and is a leak in the reaper's exercise", async () => {
  const setting = { workload: "callbacks", nodes: 1 } as const;
  match(
    (await run(calling("n3", 500_000), setting)).text,
    /^Leak: .* stays for about (500|4[89]0) s, but in this workload it must be gone after 3 s\.\n {2}node.go:5 +\d+ objects$/,
  );
  match(
    (await run(calling("n3", 2000), setting)).text,
    /^No leak: .*\nReplies .*\nNot checked: .*--verbose lists \d+ more/,
  );
  match(
    (await run(programOf({ ...PLAIN, spreads: "once", deadlineMs: 500_000 })))
      .text,
    /^No leak: memory stops growing, but that of a lost message stays for about (500|4[89]0) s\.\n {2}node.go:5 /,
  );
});

test("leaks: wrong output in the exercise is described without Maelstrom", async () =>
  match(
    (await run(calling("n9", 2000), { workload: "callbacks", nodes: 1 })).text,
    /^No verdict: .*'n9', which does not exist\.\n/,
  ));

test("leaks: a deadline that counts ticks is not mistaken for a long one", async () =>
  doesNotMatch(
    (await run(
      programOf({
        ...PLAIN,
        spreads: "once",
        deadlineMs: 60_000,
        countsTicks: true,
      }),
    )).text,
    /stays for/,
  ));

test("leaks: a leak comes with the uncaught error of a thread", async () => {
  const dying: Program = (host) => {
    host.log("thread 'reaper' panicked at a.rs:2:5:");
    host.log("no");
    return calling("n3", 1e12)(host);
  };
  match(
    (await run(dying, { workload: "callbacks", nodes: 1 })).text,
    /^Leak: [^]*\nSeen: a thread or task of n\d had an uncaught error or a panic: thread 'reaper' panicked at a.rs:2:5: no\n.*reaping has stopped/,
  );
});

test("leaks: a probe's failure is Gyre's", async () => {
  const broken: Program = (host) => {
    host.heap.report = () => [`${PROBE_MARK}failed\tKeyError: 7`];
    return programOf(PLAIN)(host);
  };
  match(
    (await run(broken, { isRealTime: true })).text,
    /^No verdict: Gyre's probe failed, which is no fault of the node: KeyError: 7\.$/,
  );
});

test("leaks: the library's fix needs a probe that has seen its table grow", async () => {
  const { text, verdict, samples, library } = await run(
    programOf({ ...PLAIN, leak: "library" }),
  );
  match(text, /\nFix: /);
  const options = { nodeIds: ["n0"], load: {} as LeakOptions["load"] };
  const bySize = verdictLines(
    { verdict, samples, library, log: [] },
    options,
    "store",
  );
  doesNotMatch(statementLines(bySize).join("\n"), /cause:|Fix:/i);
});
