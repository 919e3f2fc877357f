/** The verdicts of `gyre test -w callbacks` on wrong reapers and short runs. */
import { doesNotMatch, equal, match } from "node:assert/strict";
import type {
  FakeNode,
  FakeProgram,
  Fields,
} from "../../support/runner/fake_machine.ts";
import { testProgram } from "../../support/runner/test_program.ts";

const exitAfter = (node: FakeNode, ms: number, code = 0) =>
  node.sleep(ms).then(() => node.options.onExit?.({ code, signal: null }));

/** Solves the exercise. Its reaper scans twice a second, and dies with an exception after a number of scans. */
const solution =
  (thresholdMs: number, scans = Infinity): FakeProgram => (node) => {
    const pending = new Map<number, number>();
    let [nowMs, nextId] = [0, 0];
    node.onEnd = () => exitAfter(node, 10);
    const { print } = node;
    node.print = ({ body, ...envelope }) =>
      print({ ...envelope, body: { msg_id: nextId++, ...body } });
    (async () => {
      for (let scan = 0; scan < scans; scan++) {
        await node.sleep(500);
        nowMs += 500;
        for (const [id, ms] of pending) {
          if (nowMs - ms > thresholdMs) pending.delete(id);
        }
      }
      const log = [
        "Exception in thread reaper:",
        '  File "a.py", line 7, in reap',
        "KeyError: 3",
      ];
      for (const line of log) node.options.onLog?.(line);
    })();
    return ({ type, target, payload }) => {
      if (type === "pending_count") return { count: pending.size };
      const msg_id = nextId;
      pending.set(msg_id, nowMs);
      node.call(target, { ...payload, msg_id }).then(() =>
        pending.delete(msg_id)
      );
      return { pending: pending.size };
    };
  };

const textOf = async (program: FakeProgram) =>
  (await testProgram("-w callbacks", program)).text;

Deno.test("callbacks: a reaper whose thread has died has stopped, and the verdict leads with its exception", async () =>
  match(
    await textOf(solution(2000, 7)),
    /^Invalid: a thread of n1 died of KeyError: 3 \(a\.py:7\)\.\n[^]*\n +The failed check: \d\d callbacks are still pending after 3.0 s: reaping has stopped.*\n +expected +0 .*\n +found +\d\d .*\nSeen: the RPC .*its callback, or an earlier one,/,
  ));

Deno.test("callbacks: a reaper that goes on with a long threshold is only late", async () => {
  const text = await textOf(solution(5000));
  match(text, /removed too late/);
  doesNotMatch(text, /uncaught/);
});

Deno.test("callbacks: a pass names what no count can show", async () =>
  match(
    await textOf(solution(2000)),
    /^Valid: .*\nNot checked: whether each callback is called exactly once .*let it log "gyre-callback\(ID\)".*--verbose lists \d+ more/,
  ));

/** A solution whose callbacks log their calls on replies, but are never called after a timeout. */
const loggingReplies: FakeProgram = (node) => {
  const { call } = node;
  node.call = async (dest, body) => {
    let isExpired = false;
    node.sleep(2000).then(() => isExpired = true);
    const reply = await call(dest, body);
    if (!isExpired) node.options.onLog?.(`gyre-callback(${body["msg_id"]})`);
    return reply;
  };
  return solution(2000)(node);
};

Deno.test("callbacks: further RPCs expose a missing call, if a run has too few", async () =>
  match(
    (await testProgram("-w callbacks --time-limit 0.001", loggingReplies)).text,
    /^Invalid: .*never called it: its log has no "gyre-callback\(1\)"/,
  ));

Deno.test("callbacks: the verdict shows an RPC that stayed, and its age", async () =>
  match(
    await textOf(solution(Infinity)),
    /\n +> +0\.00\d s +n1 → n3 +echo .*its callback stays\n[^]*\nSeen: the RPC with the 'msg_id' 1 got no reply, and n1 still counted its callback 10\.0\d\d s after sending it\.\n/,
  ));

/** A correct solution, except at the end of its input. */
const ending = (onEnd: (node: FakeNode) => unknown): FakeProgram => (node) => {
  const handle = solution(2000)(node);
  node.onEnd = () => onEnd(node);
  return handle;
};

Deno.test("callbacks: a node fails, and is told why, if one run in seven ends before its replies", async () => {
  let runs = 0;
  match(
    await textOf(ending((node) => exitAfter(node, ++runs % 7 ? 10 : 0))),
    /^Invalid: sample case 1: .* after 0 of 2 lines, but only in run 4[^]*Cause: .*end of its input/,
  );
});

Deno.test("callbacks: the end of the input is not blamed if only a heartbeat would have followed", async () => {
  const text = await textOf((node) => {
    const handle = solution(2000)(node);
    if (node.options.node) return handle;
    node.sleep(100).then(() => node.send("n2", { type: "beat" }));
    return () => new Promise(() => {});
  });
  match(text, /^Invalid: sample case 1: .* after 1 of 2 lines/);
  doesNotMatch(text, /Cause/);
});

Deno.test("callbacks: a line after the expected ones fails a sample until its timeout", async () => {
  const printing = (ms: number) =>
    textOf(
      ending((node) => node.sleep(ms).then(() => node.options.onLine("bye"))),
    );
  match(
    await printing(4900),
    /^Invalid: .*line 3 .* not expected[^]*found +bye/,
  );
  match(await printing(5100), /^Valid, with 1 hint/);
});

Deno.test("callbacks: a node that doesn't exit, or exits with an error, gets only a hint", async () => {
  const strict = async (onEnd: (node: FakeNode) => unknown) =>
    (await testProgram("-w callbacks --strict", ending(onEnd))).text;
  match(
    await strict(() => {}),
    /^Valid, with 1 hint.*\nHint: .*did not exit within 5 s/,
  );
  match(
    await strict((node) => exitAfter(node, 10, 3)),
    /^Valid, with 1 hint.*\nHint: .*exited with code 3/,
  );
});

/** A correct solution, except for its nth `pending_count`. */
const slipping =
  (nth: number, slip: (node: FakeNode) => Fields | void): FakeProgram =>
  (node) => {
    const handle = solution(2000)(node);
    let count = 0;
    return (body, src) =>
      body["type"] === "pending_count" && ++count === nth && slip(node) ||
      handle(body, src);
  };

const SLIPS: [RegExp, (node: FakeNode) => Fields | void][] = [
  [/did not answer "pending_count"/, () => new Promise(() => {})],
  [
    /answered "pending_count" .* with error 11/,
    () => ({ type: "error", code: 11 }),
  ],
  [/count/, () => ({ count: "0" })],
  [
    /print logs to stderr\.\n[^]*\n {2}reaped 2\n/,
    (node) => node.options.onLine("reaped 2"),
  ],
  [
    /text after a message/,
    (node) => node.options.onLine('{"src":"n1","dest":"n3","body":{}}reaped 2'),
  ],
  [/does not exist/, (node) => node.send("n9", { type: "x" })],
];

Deno.test("callbacks: a single slip fails the test, early or in the last request", async () => {
  const { result } = await testProgram("-w callbacks", solution(2000));
  const last = result.history.filter(({ f }) => f === "pending").length;
  for (const [verdict, slip] of SLIPS) {
    for (const nth of [2, last]) {
      const { text } = await testProgram("-w callbacks", slipping(nth, slip));
      match(text, /^Invalid: /);
      match(text, verdict);
      doesNotMatch(text, /Maelstrom/);
    }
  }
});

Deno.test("callbacks: a node fails if it always asks the samples' target, or ignores error replies", async () => {
  const calling = (change: (call: FakeNode["call"]) => FakeNode["call"]) =>
    textOf((node) => {
      node.call = change(node.call);
      return solution(2000)(node);
    });
  match(
    await calling((call) => (_, body) => call("n2", body)),
    /^Invalid: .*'n2', which does not exist/,
  );
  match(
    await calling((call) => async (dest, body) => {
      const reply = await call(dest, body);
      return reply["type"] === "error" ? new Promise(() => {}) : reply;
    }),
    /^Invalid: .*answered RPCs are not removed/,
  );
});

Deno.test("callbacks: a node with a full table may refuse RPCs", async () => {
  const text = await textOf((node) => {
    const handle = solution(2000)(node);
    return (body, src) =>
      body["payload"]?.echo % 5 === 4
        ? { type: "error", code: 11 }
        : handle(body, src);
  });
  match(text, /^Valid, but \d+ requests got error 11/);
});

Deno.test("callbacks: a run has no verdict unless each node has lost an RPC", async () => {
  for (const flags of ["--rate 0", "--node-count 3 --time-limit 0.001"]) {
    const { verdict, text } = await testProgram(
      `-w callbacks ${flags}`,
      solution(2000),
    );
    equal(verdict, "unknown");
    match(text, /^No verdict: n1 lost no RPC/);
  }
});

Deno.test("callbacks: a short run fails without a reaper, and its pass names the cases that it lacks", async () => {
  const line = "-w callbacks --time-limit 0.001";
  equal((await testProgram(line, solution(Infinity))).verdict, "invalid");
  match(
    (await testProgram(line, solution(1000))).text,
    /^Valid: .*\nNot checked: whether callbacks stay for 2 s, whether callbacks always go within 3 s, whether a reply removes its callback, late replies and repeated replies, as/,
  );
});

Deno.test("an uncaught error of a thread is a hint if the test passes, even a strict one", async () => {
  const { text, passed } = await testProgram(
    "1 --strict",
    (node) => ({ echo }) => {
      node.options.onLog!("thread 'timer' panicked at a.rs:1:1: no");
      return { echo };
    },
  );
  match(
    passed ? text : "",
    /\nHint: a thread or task of n0 had an uncaught error or a panic at .*a\.rs:1:1: no/,
  );
});

Deno.test("callbacks: a wrong count gets the fix for its mistake", async () => {
  match(
    await textOf(solution(Infinity)),
    /\nFix: make sure that a scan runs/,
  );
  match(
    await textOf(solution(1000)),
    /\nFix: store each callback and its time/,
  );
});

Deno.test("callbacks: a KeyError gets advice only for an RPC that may be gone already", async () => {
  // The first RPC has the msg_id 1, and is sent at once.
  const dyingAfter = (scans: number, key: number) =>
    textOf((node) => {
      const { onLog } = node.options;
      node.options.onLog = (line) =>
        onLog?.(line.replace("KeyError: 3", `KeyError: ${key}`));
      return solution(2000, scans)(node);
    });
  match(await dyingAfter(7, 1), /\nFix: 1 is the 'msg_id' of an RPC that/);
  doesNotMatch(await dyingAfter(2, 1), /Fix:/);
  doesNotMatch(await dyingAfter(7, 5000), /Fix:/);
});
