/** Tests checks with made-up runs: those of the kinds that the gallery doesn't reach, and a few near misses. */
import { assertEquals } from "@std/assert";
import type { SourceMark } from "../../../lib/tools/diagnosis/story/story.ts";
import type { StoredEvent } from "../../../lib/tools/report/store/messages_file.ts";
import type { Body } from "../spellings.ts";
import { blankRun } from "./audit.ts";
import { verdictOn } from "./check.ts";
import type { UNREACHED } from "./coverage.ts";
import { type Run, runOf } from "./run.ts";

interface Records {
  events?: StoredEvent[];
  results?: object;
  story?: object;
  files?: Record<string, string>;
}

interface Example {
  text: string;
  trueWith: Records;
  /** These replace the records of the same name. */
  falseWith: Records;
}

const PLACE: SourceMark = {
  file: "main.go",
  line: 1,
  kind: "waits",
  tone: "blamed",
  label: "",
};
const LOG = "node-logs/n0.log";
const REQUEST = {
  ...message(0, "c1", "n0", { type: "read", msg_id: 1 }),
  op: 0,
};
const REPLY = message(1, "n0", "c1", { type: "read_ok", in_reply_to: 1 });
const CALL = message(1, "n0", "n1", { type: "ask", msg_id: 1 });
const ANSWER = message(2, "n1", "n0", { type: "ask_ok", in_reply_to: 1 });

function message(
  m: number,
  src: string,
  dest: string,
  body: Body & { type: string },
): StoredEvent {
  return { e: "send", m, t: m, arrived: [m], src, dest, body };
}

function stuck(fields: object): object {
  return {
    lines: { sent: [], stuck: [{ node: "n0", stack: [PLACE], ...fields }] },
  };
}

function runWith({ events = [REQUEST], results, story, files }: Records): Run {
  const all: Records["files"] = { "main.go": "mu.Lock()", ...files };
  const run = runOf(
    { ...blankRun().results, ...results },
    { nodes: ["n0", "n1"], marks: [{ m: 3, role: "reply" }] },
    events,
    (path) => all[path] ?? "",
  );
  return { ...run, story: { ...run.story, ...story } };
}

const OF_UNREACHED: Record<typeof UNREACHED[number], Example> = {
  "data-race": {
    text: "Data race: The later access in n0: a write (Data race: a write)",
    trueWith: {
      files: { [LOG]: "WARNING: DATA RACE\nWrite at 0\n  main.go:1" },
    },
    falseWith: {
      files: {
        [LOG]:
          "WARNING: DATA RACE\nRead at 0\n  main.go:1\nPrevious write at 0\n  main.go:12",
      },
    },
  },
  "held-lock": {
    text: "Still held at line 1",
    trueWith: { story: { places: [{ ...PLACE, kind: "data-race" }] } },
    falseWith: { files: { "main.go": "mu.Unlock()" } },
  },
  "lock-both": {
    text:
      "a write needs Lock, but main.go:1 takes only RLock, which lets other readers in",
    trueWith: {
      story: { places: [PLACE] },
      files: { [LOG]: "WARNING: DATA RACE", "main.go": "mu.RLock()" },
    },
    falseWith: { files: { [LOG]: "WARNING: DATA RACE" } },
  },
  "exit": {
    text:
      "the program printed the right lines for sample 1, but then it exited with code 1. Gyre doesn't know whether the exercise's site accepts that",
    trueWith: { results: { workload: "callbacks", verdict: "valid" } },
    falseWith: { results: { workload: "echo", verdict: "valid" } },
  },
  "growth": {
    text: "Assigned here: seen: 10 entries",
    trueWith: { files: { "main.go": "var seen []int" } },
    falseWith: { files: {} },
  },
  "handles": {
    text:
      'Handled here: n0 did not reply to "read" (This handler sent no reply)',
    trueWith: { results: stuck({ handles: "read" }) },
    falseWith: { events: [REQUEST, REPLY] },
  },
  "innocent-waits": {
    text:
      "The lines that wait for a lock may be correct: they only wait. Gyre doesn't know which line took it.",
    trueWith: { story: { places: [PLACE] } },
    falseWith: {
      story: { places: [PLACE, { ...PLACE, kind: "unreleased-lock" }] },
    },
  },
  "lag": {
    text:
      "Gyre lacked CPU time: its timers were up to 1,200 ms late. That changes the figures.",
    trueWith: { results: { late: { longestMs: 1200 } } },
    falseWith: { results: { late: { longestMs: 200 } } },
  },
  "leaky-library": {
    text: "remove the callback. The code is in fix.txt.",
    trueWith: {
      results: { command: "gyre leaks 1" },
      files: { "fix.txt": "code" },
    },
    falseWith: { files: {} },
  },
  "no-counts": {
    text:
      "Not checked for code that never ran: for that, --bin must name the source.",
    trueWith: {
      results: { lines: { lack: { kind: "source" } } },
    },
    falseWith: { story: { places: [{ ...PLACE, kind: "never-ran" }] } },
  },
  "operations": {
    text: "Operation 0 began at 0.000 s",
    trueWith: {},
    falseWith: { events: [{ ...REQUEST, op: 1 } as StoredEvent] },
  },
  "role:rejected": {
    text: "",
    trueWith: {
      events: [REQUEST, REPLY, { e: "rejected", t: 1, node: "n0", text: "?" }],
    },
    falseWith: { events: [REQUEST, REPLY] },
  },
  "runs": {
    text: "Still runs here: n0 at the end of the run",
    trueWith: { results: stuck({ isRunning: true }) },
    falseWith: { events: [REQUEST, REPLY] },
  },
  "substitute": {
    text: "Gyre used Deno in place of tsx.",
    trueWith: { story: { program: { bin: "bin/deno" } } },
    falseWith: { story: { program: { bin: "bin/tsx" } } },
  },
  "thread-switch": {
    text: "a thread of n0 was overtaken just before it took a lock.",
    trueWith: {
      results: { threadSwitch: { place: { node: "n0", waits: [{}] } } },
    },
    falseWith: {
      results: { threadSwitch: { place: { node: "n1", waits: [{}] } } },
    },
  },
};

const LOST = { ...CALL, arrived: [], lost: "partition" };
const WRONG = message(3, "n1", "c2", { type: "read_ok" });
const NEAR_MISSES: Record<string, Example> = {
  "waits": {
    text:
      'Waits here: n0 at the end of the run, after sending "ask" (Still waits here, after sending "ask")',
    trueWith: { events: [REQUEST, CALL], results: stuck({ isRunning: false }) },
    falseWith: { events: [REQUEST, CALL, ANSWER] },
  },
  "never-ran": {
    text: "Never ran",
    trueWith: {},
    falseWith: { results: stuck({}) },
  },
  "role:missed": {
    text: "",
    trueWith: { events: [REQUEST, LOST, ANSWER, WRONG] },
    falseWith: {
      events: [
        REQUEST,
        LOST,
        message(2, "n0", "n1", { type: "ask", msg_id: 2 }),
        WRONG,
      ],
    },
  },
  "no-lines": {
    text:
      "No lines of your code: a second run showed no handler or sender of these messages.",
    trueWith: { results: { lines: {} } },
    falseWith: { story: { arrows: [{ senders: [PLACE] }] } },
  },
};

for (
  const [kind, example] of Object.entries({ ...OF_UNREACHED, ...NEAR_MISSES })
) {
  Deno.test(`the check of "${kind}" tells a true claim from a false one`, () => {
    const { text, trueWith, falseWith } = example;
    const mark = { m: 1, role: "context" } as const;
    const claim = { kind, text, place: PLACE, mark };
    assertEquals(verdictOn(claim, runWith(trueWith)), "true");
    assertEquals(
      verdictOn(claim, runWith({ ...trueWith, ...falseWith })),
      "false",
    );
  });
}

Deno.test("a claim with an unknown kind or unknown words is not accepted", () => {
  const run = runWith({});
  const text = 'n0 got "read" at 0.000 s, and sent nothing afterwards.';
  assertEquals(verdictOn({ kind: "silent", text }, run), "true");
  assertEquals(verdictOn({ kind: "guess", text }, run), "unknown kind");
  assertEquals(
    verdictOn({ kind: "silent", text: `${text} It hangs.` }, run),
    "unknown words",
  );
});
