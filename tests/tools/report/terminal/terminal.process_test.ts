/** The status line, unexpected errors, and the lines that imitate Maelstrom. */
import { match } from "node:assert/strict";
import process from "node:process";
import { assertEquals } from "@std/assert";
import type { CommandResult } from "../../../../lib/tools/report/terminal/command_result.ts";
import {
  jepsenLog,
  maelstromLines,
} from "../../../../lib/tools/report/terminal/maelstrom_lines.ts";
import { progressText } from "../../../../lib/tools/report/terminal/progress.ts";
import { StatusLine } from "../../../../lib/tools/report/terminal/status_line.ts";
import { unexpectedText } from "../../../../lib/tools/report/terminal/unexpected_error.ts";
import { describeServiceFault } from "../../../../lib/tools/report/text/service_fault.ts";
import { test } from "../../../support/permissions.ts";

const CLEAR = "\r\x1b[K";

/** Returns what a function writes to stderr, if that has the given properties. */
function written(
  stream: { isTTY: boolean; columns?: number },
  act: () => void,
): string[] {
  const texts: string[] = [];
  const write = (text: string) => void texts.push(text);
  const original = Object.getOwnPropertyDescriptor(process, "stderr")!;
  const { error } = console;
  Object.defineProperty(process, "stderr", {
    value: { ...stream, write },
    configurable: true,
  });
  console.error = write;
  try {
    act();
  } finally {
    Object.defineProperty(process, "stderr", original);
    console.error = error;
  }
  return texts;
}

function useStatusLine(logMs?: number): void {
  const line = new StatusLine(logMs);
  line.show("first");
  line.show("second");
  line.note("note");
  line.end();
}

Deno.test("status line: a terminal's line is cut to its width, and cleared for notes and at the end", () => {
  const texts = written({ isTTY: true, columns: 4 }, () => {
    const line = new StatusLine();
    line.show("first");
    line.note("note");
    line.end();
  });
  assertEquals(texts, [`${CLEAR}fir`, CLEAR, "note", CLEAR]);
  const long = written(
    { isTTY: true },
    () => new StatusLine().show("x".repeat(99)),
  );
  assertEquals(long, [CLEAR + "x".repeat(79)]);
});

Deno.test("status line: a log gets progress only at its interval, and the last text at the end", () => {
  const log = (logMs?: number) =>
    written({ isTTY: false }, () => useStatusLine(logMs));
  assertEquals(log(), ["note"]);
  assertEquals(log(1e9), ["first\n", "note", "second\n"]);
  assertEquals(log(0), ["first\n", "second\n", "note"]);
});

Deno.test("only a mistake in code, or a wrong system call, is called a bug in Gyre", () => {
  const withCode = (error: Error, code: string) =>
    Object.assign(error, { code });
  const bugs = [
    new TypeError(),
    new RangeError(),
    new ReferenceError(),
    new SyntaxError(),
    withCode(new Error(), "EISDIR"),
    withCode(new Error(), "EBADF"),
  ];
  for (const bug of bugs) {
    match(unexpectedText(bug), /^this is a bug in Gyre[^]* at /);
  }
  const others = [
    "a",
    new Error("a"),
    withCode(new Error("a"), "EACCES"),
    withCode(new TypeError("a"), "ERR_MODULE_NOT_FOUND"),
  ];
  assertEquals(others.map(unexpectedText), ["a", "a", "a", "a"]);
});

Deno.test("a package that can't be downloaded gets one line, which names the set-up", () => {
  const error = Object.assign(
    new TypeError('Failed loading URL for package "a"\n    0: dns error'),
    { code: "ERR_MODULE_NOT_FOUND" },
  );
  assertEquals(
    unexpectedText(error),
    'Failed loading URL for package "a". Run deno task setup in the clone, with a network',
  );
});

Deno.test("jepsen.log has Jepsen's prefix, and calls a crash invalid", () => {
  match(
    jepsenLog("{}", "failed"),
    /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}\{GMT\}\tINFO\t\[jepsen test runner\] jepsen.core: \{\}\n\nAnalysis invalid! .*\n$/,
  );
});

test("Maelstrom's last lines need a stored run and a verdict", () => {
  const lines = (grade: string, stored?: object) =>
    maelstromLines({ kind: "run", ending: { grade }, stored } as CommandResult);
  const stored = { directory: "." };
  match(
    lines("valid", stored).join("\n"),
    /^INFO \[.*\] .* Wrote .*results\.edn\n\nEverything looks good!/,
  );
  match(lines("unknown", stored).join("\n"), /no anomalies found/);
  assertEquals([lines("valid"), lines("interrupted", stored)], [[], []]);
});

Deno.test("each question of gyre leaks names its fault of a service", () => {
  assertEquals(["late", "repeated", undefined].map(describeServiceFault), [
    "answers late",
    "answers twice",
    "doesn't answer",
  ]);
});

Deno.test("progress: after the time limit, a test waits for its last replies", () => {
  const textAt = (nowMs: number) =>
    progressText({ nowMs, requests: 2, faults: [] } as never, 1500);
  assertEquals([1500, 1501].map(textAt), [
    "1 of 1.5 s, 2 requests",
    "2 requests, waiting for the last replies",
  ]);
});
