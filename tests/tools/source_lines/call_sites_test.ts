/** The stacks of printed lines, and the calls in them that say something. */
import { assertEquals } from "@std/assert";
import type { Report } from "../../../lib/tools/languages/shared/observer.ts";
import type { Rejection } from "../../../lib/tools/runner/network.ts";
import { CallSites } from "../../../lib/tools/source_lines/call_sites.ts";
import type { ObservedRun } from "../../../lib/tools/source_lines/observed_run.ts";
import { findPrintedStacks } from "../../../lib/tools/source_lines/printed_stacks.ts";
import { SenderIndex } from "../../../lib/tools/source_lines/senders.ts";

const at = (line: number, file = "a") => ({ file, line });

/** Returns a process whose nth write comes from line n, unless `lines` says otherwise. */
function processOf(
  texts: string[],
  lines = texts.map((_, i) => i + 1),
  fields: Partial<Report> = {},
) {
  const stacks = [[], ...texts.map((_, i) => [at(i + 1)])];
  const writes = texts.map((text, i) => [lines[i]!, text] as const);
  return { node: "n0", report: { runtime: "", stacks, writes, ...fields } };
}

Deno.test("printed lines: each gets the stack of its first write, and a flushed buffer none", () => {
  const process = processOf([
    "a",
    "b\r\n",
    "c\n\n",
    "d\ne\n",
    '{\n"f"\n}\n',
    "ab\n",
  ]);
  const printed = ["ab", "c", "d", "{", "ab", "ab"].map((text) => ({
    process,
    text,
  }));
  const unobserved = { process: { node: "n1" }, text: "c" };
  assertEquals(
    findPrintedStacks([unobserved, ...printed]).map((stack) =>
      stack?.[0]?.line
    ),
    [undefined, 1, 3, undefined, 5, 6, undefined],
  );
});

Deno.test("call sites: a place is shared by several types, and dispatches if several are replies", () => {
  const sites = new CallSites();
  sites.add([at(1), at(2), at(3)], ["read_ok"]);
  sites.add([at(2), at(3)], ["gossip"]);
  sites.add([at(3)], ["add_ok"]);
  assertEquals([1, 2, 3].map((line) => sites.isShared(at(line))), [
    false,
    true,
    true,
  ]);
  assertEquals([1, 2, 3].map((line) => sites.isDispatcher(at(line))), [
    false,
    false,
    true,
  ]);
  assertEquals(sites.isShared({ ...at(3), isHandler: true }), false);
});

Deno.test("call sites: a file that only passes on the messages of another is a helper", () => {
  const helpers = (caller: string) => {
    const sites = new CallSites();
    sites.add([at(1, "lib"), at(5, caller)], ["read_ok"]);
    sites.add([at(1, "lib"), at(6, caller)], ["gossip"]);
    return new Set(sites.helperFiles());
  };
  assertEquals(helpers("a"), new Set(["lib"]));
  assertEquals(helpers("lib"), new Set());
  const shared = new CallSites();
  shared.add([at(1)], ["read_ok", "gossip"]);
  assertEquals(shared.helperFiles(), undefined);
});

Deno.test("call sites: a file whose handlers return their replies is not a helper", () => {
  const sites = new CallSites();
  sites.add([{ ...at(3, "node"), isHandler: true }], ["read_ok"]);
  sites.add([at(5, "gossip")], ["gossip"]);
  assertEquals(sites.helperFiles(), []);
});

Deno.test("call sites: a recursive call is named once", () => {
  const stack = [at(1), at(2), at(2)];
  const sites = new CallSites();
  sites.add(stack, ["gossip"]);
  assertEquals(sites.trim(stack), [at(1), at(2)]);
});

const textOf = (dest: string, body: object) =>
  JSON.stringify({ src: "n0", dest, body });

/** Indexes the lines that n0 prints, of which the first `accepted` become messages. */
function indexOf(
  texts: string[],
  lines: number[],
  {
    accepted = texts.length,
    rejections = [] as object[],
    before = [] as object[],
    fields = {},
  } = {},
) {
  const process = processOf(texts.map((text) => `${text}\n`), lines, fields);
  const sent = texts.slice(0, accepted).map((line, printed) => ({
    ...JSON.parse(line),
    sentUs: 0,
    line,
    printed,
  }));
  return new SenderIndex({
    processes: [process],
    printed: texts.map((text) => ({ process, text })),
    result: { messages: [...before, ...sent], rejections, history: [] },
  } as unknown as ObservedRun);
}

Deno.test("senders: internal messages are counted by type and line, and equal stacks are stored once", () => {
  const [ack, tell] = ["ack", "tell"].map((type) => textOf("n1", { type }));
  const index = indexOf(
    [ack!, tell!, tell!, tell!, textOf("c1", { type: "read_ok" })],
    [1, 2, 2, 0, 3],
  );
  assertEquals(index.frequent(), [
    { stack: [at(2)], type: "tell", count: 2, share: 0.5 },
    { stack: [at(1)], type: "ack", count: 1, share: 0.25 },
  ]);
  assertEquals(index.all(), {
    stacks: [[at(1)], [at(2)], [at(3)]],
    byMessage: [0, 1, 1, undefined, 2],
  });
});

Deno.test("senders: a rejected line is told from an accepted copy, whose stack it gets only if it has none", () => {
  const line = textOf("c1", { type: "read_ok" });
  const stackOf = (kind: string, lines: number[], node = "n0") => {
    const rejection = { kind, nodes: [node], line } as unknown as Rejection;
    return indexOf([line, line], lines, {
      accepted: 1,
      rejections: [rejection],
    }).ofRejection(rejection);
  };
  assertEquals(stackOf("invalid-output", [1, 2]), { stack: [at(2)] });
  assertEquals(stackOf("invalid-output", [1, 0]), {
    stack: [at(1)],
    isEarlierCopy: true,
  });
  assertEquals(stackOf("invalid-output", [1, 2], "n1"), { stack: [] });
  assertEquals(stackOf("misread-output", [1, 2]), { stack: [at(1)] });
  assertEquals(stackOf("misread-output", [0, 2]), { stack: [] });
  assertEquals(stackOf("other", [1, 2], "n1"), { stack: [at(1)] });
});

Deno.test("senders: a reply without a stack of its own gets the line that has registered its handler", () => {
  const request = { src: "c1", dest: "n0", body: { type: "read", msg_id: 1 } };
  const before = [{
    ...request,
    sentUs: 0,
    arrivedUs: 0,
    line: JSON.stringify(request),
  }];
  const fields = { handlers: [["add", [at(8)]], ["read", [at(9)]]] };
  const reply = textOf("c1", { type: "read_ok", in_reply_to: 1 });
  assertEquals(indexOf([reply], [0], { before, fields }).wholeStackOf(1), [
    at(9),
  ]);
  assertEquals(indexOf([reply], [1], { before, fields }).wholeStackOf(1), [
    at(1),
  ]);
});
