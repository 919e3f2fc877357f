/** The places at which a node waits, runs or has failed at the end of a repeat. */
import { join } from "node:path";
import { assertEquals } from "@std/assert";
import type {
  Report,
  Stack,
} from "../../../lib/tools/languages/shared/observer.ts";
import type { Repeat } from "../../../lib/tools/source_lines/failed_repeat.ts";
import { findPlaces } from "../../../lib/tools/source_lines/places.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { tableOf } from "../../../lib/tools/runner/trace.ts";
import { openSourceFiles } from "../../../lib/tools/source_lines/source_files.ts";

const file = join(temporaryFolder(), "node.py");
const SOURCE = `def send(message):
    print(message)
    written.wait()
def forward(value):
    ready.wait()
    send(value)
    reply.wait()
    time.sleep(1)
def handle(request):
    send(answer)
    inbox.get()`;

const at = (...lines: number[]): Stack => lines.map((line) => ({ file, line }));

/** n0 answers a client in line 10, and then sends requests in line 6 that get no reply. */
function linesOf(
  report: Partial<Report>,
  { requests = 1, isSilent = false, isInFlight = false } = {},
) {
  Deno.writeTextFileSync(file, SOURCE);
  const messages = [
    { dest: "c1", body: { type: "read_ok", in_reply_to: 1 } },
    ...Array.from(
      { length: requests },
      (_, i) => ({ dest: "n1", body: { type: "copy", msg_id: i + 1 } }),
    ),
  ].map((one, printed) => ({
    ...one,
    src: "n0",
    sentUs: 0,
    lost: isInFlight ? undefined : "partition",
    printed,
    line: JSON.stringify(one),
  }));
  const writes = messages.map(({ line }, i) => [Math.min(i, 1), `${line}\n`]);
  const process = {
    node: "n0",
    report: {
      runtime: "Python",
      stacks: [at(2, 10), at(2, 6)],
      writes,
      ...report,
    },
  };
  const history = [{
    process: "c1.0",
    node: "n0",
    unanswered: true,
    completedAt: 5000,
  }];
  const result = { messages, rejections: [], history } as unknown as TestResult;
  return findPlaces({
    processes: [process],
    printed: messages.map(({ line: text }) => ({ process, text })),
    result,
    table: tableOf(result),
    history,
    problem: {},
    problems: {},
    operations: [],
    involved: [],
    causes: [],
    notes: [],
    marks: [{ m: 1, role: "lost", labels: [] }],
    symptoms: isSilent ? { silent: "n0" } : {},
  } as unknown as Repeat, openSourceFiles()).lines;
}

function stuckAt(...args: Parameters<typeof linesOf>): string[] {
  return linesOf(...args).stuck.map(({ isRunning, stack, sent }) =>
    `${isRunning ? "runs" : "waits"} at ${stack.map(({ line }) => line)}${
      sent ? ` after ${sent}` : ""
    }`
  );
}

test("places: a sender waits only after its send, and in the same function", () => {
  assertEquals(stuckAt({ parked: [at(7)] }), ["waits at 7 after copy"]);
  assertEquals(stuckAt({ parked: [at(3, 6, 11)] }), [
    "waits at 6,11 after copy",
  ]);
  assertEquals(
    stuckAt({ parked: [at(5), at(11), [{ file: "other.py", line: 7 }]] }),
    [],
  );
});

test("places: a wait in a helper that also answers clients is not blamed", () => {
  assertEquals(stuckAt({ parked: [at(3)] }), []);
});

test("places: as many threads must wait as requests are unanswered", () => {
  const parked = [at(7), at(7)];
  assertEquals(stuckAt({ parked }, { requests: 1 }), []);
  assertEquals(stuckAt({ parked }, { requests: 2 }), ["waits at 7 after copy"]);
  assertEquals(stuckAt({ parked }, { requests: 3 }), []);
});

test("places: a wait with a time limit counts only after a stuck node's last message", () => {
  for (const report of [{ parked: [at(8)] }, { sleeping: [at(7)] }]) {
    assertEquals(stuckAt(report), []);
    assertEquals(stuckAt(report, { isSilent: true }).length, 1);
  }
});

test("places: in a silent node, running code is shown in place of blocked handlers", () => {
  const [waiting, running] = [[at(5)], at(11)];
  assertEquals(stuckAt({ waiting, running }), []);
  assertEquals(stuckAt({ waiting }, { isSilent: true }), ["waits at 5"]);
  assertEquals(stuckAt({ waiting, running }, { isSilent: true }), [
    "runs at 11",
  ]);
});

test("places: an uncaught error needs a line, and an unreleased lock a silent node", () => {
  const report = {
    uncaught: [
      { text: "in a library", stack: [] },
      { text: "KeyError", stack: at(5) },
    ],
    unreleased: at(5),
  };
  const stack = [{ file, line: 5, code: "ready.wait()" }];
  const { uncaught, unreleased } = linesOf(report, { isSilent: true });
  assertEquals(uncaught, { node: "n0", text: "KeyError", stack });
  assertEquals(unreleased, [{ node: "n0", stack }]);
  assertEquals(linesOf(report).unreleased, undefined);
});

test("places: nobody still waits for a request that is in flight", () => {
  const report = { parked: [at(7)] };
  assertEquals(stuckAt(report, { isSilent: true }), ["waits at 7 after copy"]);
  assertEquals(stuckAt(report, { isSilent: true, isInFlight: true }), []);
});
