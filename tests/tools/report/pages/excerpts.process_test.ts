/** The source that a report quotes, and the files that it must not. */
import { doesNotMatch, match } from "node:assert/strict";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { assertEquals, assertStringIncludes } from "@std/assert";
import type {
  RunProgram,
  SourceMark,
} from "../../../../lib/tools/diagnosis/story/story.ts";
import { leakyLibrary } from "../../../../lib/tools/languages/go/leaky_library.ts";
import { ExcerptRenderer } from "../../../../lib/tools/report/pages/excerpt_renderer.ts";
import { formatted } from "../../../../lib/tools/report/pages/formatter.ts";
import {
  readOwnSource,
  readSources,
} from "../../../../lib/tools/source/own_source.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";
import { root } from "../../../support/root.ts";
import { verdictLines } from "../../../support/verdict_lines.ts";
import {
  lostValue,
  reportOf,
  SOURCE,
  withLines,
} from "../../../support/report/reports.ts";

const folder = temporaryFolder();
const HOUR_MS = 3_600_000;
const SCRIPT: RunProgram = { bin: folder, startedMs: Infinity };

function write(name: string, text: string, ageMs = 0): string {
  const path = join(folder, name);
  Deno.mkdirSync(dirname(path), { recursive: true });
  Deno.writeTextFileSync(path, text);
  const time = new Date(Date.now() - ageMs);
  Deno.utimeSync(path, time, time);
  return path;
}

function kindOf(file: string, program: Partial<RunProgram> = {}): string {
  const source = readOwnSource(file, { ...SCRIPT, ...program });
  if (typeof source === "string") return source;
  return source.mayDiffer ? "doubtful" : "quoted";
}

async function show(file: string, lines: number[]): Promise<string> {
  const marks = lines.map((line): SourceMark => (
    { file, line, kind: "sent", tone: "blamed", label: "Here" }
  ));
  const renderer = new ExcerptRenderer(readSources(marks, SCRIPT));
  return (await renderer.render(marks)).text;
}

/** Returns the first and the last line of each excerpt. */
function rangesOf(html: string): string[] {
  return html.split("<figure").slice(1).map((figure) => {
    const lines = [...figure.matchAll(/data-line="(\d+)"/g)];
    return `${lines[0]?.[1]}-${lines.at(-1)?.[1]}`;
  });
}

test("a report quotes only the user's own source files", () => {
  const own = write("own/main.py", SOURCE);
  assertEquals([own, pathToFileURL(own).href].map((file) => kindOf(file)), [
    "quoted",
    "quoted",
  ]);
  const foreign = [
    write("own/.env", "TOKEN=1"),
    write("own/node_modules/a/index.js", "1"),
    write("venv/site-packages/a.py", "1"),
    write("go/pkg/mod/a@v1.0.0/a.go", "1"),
    dirname(write("own/folder.py/a", "")),
    fileURLToPath(new URL("lib/mod.ts", root)),
  ];
  for (const file of foreign) assertEquals(kindOf(file), "foreign", file);
  assertEquals(kindOf(write("own/huge.py", "#".repeat(1_000_001))), "large");
  assertEquals(kindOf(join(folder, "own/gone.py")), "missing");
});

test({
  name: "a link doesn't turn another file into source",
  ignore: Deno.build.os === "windows",
  fn() {
    Deno.symlinkSync(write("key", "secret"), join(folder, "key.py"));
    assertEquals(kindOf(join(folder, "key.py")), "foreign");
  },
});

test({
  name: "a file that can't be read is not called missing",
  ignore: Deno.build.os === "windows",
  fn() {
    // Unlike a missing permission, a link to itself also stops the user root.
    const loop = join(folder, "loop.py");
    Deno.symlinkSync(loop, loop);
    assertEquals(kindOf(loop), "unreadable");
  },
});

test("a file is not quoted if it is newer than the program that ran", () => {
  const file = write("age/main.go", "package main\n", HOUR_MS);
  const started = (bin: string) => ({ bin, named: { bin, args: [] } });
  const kinds = {
    older: kindOf(file, started(write("age/older", "\0", 2 * HOUR_MS))),
    newer: kindOf(file, started(write("age/newer", "\0"))),
    source: kindOf(file, {
      ...started(dirname(file)),
      bin: join(folder, "age/older"),
    }),
    wrapper: kindOf(
      file,
      started(write("age/run", "#!/bin/sh\n", 2 * HOUR_MS)),
    ),
    edited: kindOf(write("age/a.py", "1", 1000), {
      startedMs: Date.now() - HOUR_MS,
    }),
    otherClock: kindOf(write("age/b.py", "1", -HOUR_MS), {
      startedMs: Date.now(),
    }),
    bundle: kindOf(write("age/c.ts", "1"), {
      staleBuild: { file: join(folder, "age/older"), step: "" },
    }),
  };
  assertEquals(kinds, {
    older: "changed",
    newer: "quoted",
    source: "quoted",
    wrapper: "doubtful",
    edited: "changed",
    otherClock: "quoted",
    bundle: "changed",
  });
});

test("Rust's relative paths start at the workspace", () => {
  write("rust/Cargo.toml", "[workspace]\n");
  write("rust/counter/src/main.rs", "fn main() {}\n");
  const bin = write("rust/target/debug/counter", "\0", -HOUR_MS);
  assertEquals(kindOf("counter/src/main.rs", { bin }), "quoted");
  assertEquals(kindOf("other/src/main.rs", { bin }), "missing");
});

test("an excerpt has one function, with all its marks", async () => {
  const file = write("windows.py", SOURCE);
  assertEquals(rangesOf(await show(file, [16, 5])), ["15-16", "1-6"]);
  assertEquals(rangesOf(await show(file, [5, 10, 6])), ["1-6", "8-11"]);
  match(await show(file, [17]), /lines may have moved/);
});

test("a string keeps its colour in each of its lines", async () => {
  const html = await show(
    write("colours.py", SOURCE.replaceAll("\n", "\r\n")),
    [3],
  );
  match(html, /data-line="3">.*<span class="hljs-string"> +but only once\./);
  match(html, /data-line="4">.*<span class="hljs-keyword">for</);
  doesNotMatch(html, /\r|\ufffd/);
  assertEquals(html.split("<span").length, html.split("</span>").length);
});

test("long lines are cut, and invisible characters are shown", async () => {
  const file = write("odd.py", `a = "\u202e\x1b[0m" + "${"x".repeat(5000)}"\n`);
  const html = await show(file, [1]);
  assertStringIncludes(html, "\ufffd\ufffd[0m");
  match(html, /[^x]x{200,240}…/);
});

test("a line that the repeat could not quote gets no excerpt", async () => {
  const file = write("rebuilt.py", SOURCE);
  const { tested, found } = await lostValue(file);
  const sent = found.lines.sent.map((one) => ({
    ...one,
    stack: [{ file, line: 5 }],
  }));
  const html = await reportOf(tested, {
    found: { lines: { ...found.lines, sent, neverRan: [] } },
  });
  match(html, /rebuilt\.py:5[^]*lines may have moved/);
  doesNotMatch(html, /data-line=/);
});

test("beside the request that a cause names, other lines are not red", async () => {
  const file = write("access.py", SOURCE);
  const { tested, found } = await lostValue(file);
  const sent = ([["access", 5], ["reply", 16]] as const)
    .map(([role, line]) => ({
      role,
      src: "n0",
      stack: [{ file, line, code: "…" }],
    }));
  const html = await reportOf(tested, {
    found: { lines: { ...found.lines, sent } },
  });
  match(html, /"line blamed" data-line="5"[^]*"line related" data-line="16"/);
});

test("the fix of a leak is formatted", () => {
  const html = formatted(leakyLibrary.details);
  match(
    html,
    /<h3>A fix[^]*<li>Save the code as <code>call\.go<[^]*hljs-keyword/,
  );
  doesNotMatch(html, /```/);
});

test("a project is a repository, a folder with a manifest, or the program's folder", () => {
  write("repo/.git/HEAD", "");
  write("module/go.mod", "");
  const kindsIn = (project: string) => {
    const bin = write(`${project}/echo/main.py`, "1");
    return ["/echo/util/a.py", "/shared/a.py", "-other/a.py"].map((name) =>
      kindOf(write(project + name, "1"), { bin })
    );
  };
  assertEquals(kindsIn("repo"), ["quoted", "quoted", "foreign"]);
  assertEquals(kindsIn("module"), ["quoted", "quoted", "foreign"]);
  assertEquals(kindsIn("plain"), ["quoted", "foreign", "foreign"]);
});

test("a link doesn't bring a folder into the project", () => {
  const bin = write("linked/main.py", "1");
  Deno.symlinkSync(
    dirname(write("private/a.py", "1")),
    join(folder, "linked/lib"),
    { type: "junction" },
  );
  assertEquals(kindOf(join(folder, "linked/lib/a.py"), { bin }), "foreign");
});

test("a report omits the lines from outside the project that the terminal quotes", async () => {
  const { tested, found } = await lostValue(write("inside/main.py", SOURCE));
  const place = {
    file: write("outside/a.py", SOURCE),
    line: 5,
    code: "sesame()",
  };
  const lines = {
    ...found.lines,
    sent: [{ ...found.lines.sent[0]!, stack: [place] }],
    neverRan: [{ ...place, lastLine: 5 }],
  };
  const text = verdictLines(withLines(tested, { lines }));
  match(text.join("\n"), /a\.py:5 {2}sesame\(\)/);
  const html = await reportOf(tested, { found: { lines } });
  match(html, /a\.py:5 {2}…/);
  doesNotMatch(html, /sesame|node\.peers/);
});

test("beside the lines of a data race, a report doesn't say that there are none", async () => {
  const file = write("race.py", SOURCE);
  const { tested, found } = await lostValue(file);
  const lines = {
    ...found.lines,
    sent: [],
    neverRan: [],
    lack: { kind: "passed" as const },
  };
  match(await reportOf(tested, { found: { lines } }), /No lines of your code/);
  const access = {
    frame: { file, line: 5, name: "f", isOwn: true },
    isWrite: true,
  };
  tested.result.races = [{ node: "n0", accesses: [access, access] }];
  doesNotMatch(
    await reportOf(tested, { found: { lines } }),
    /No lines of your code/,
  );
});

test("a report omits the line of a thread switch from outside the project", async () => {
  const { tested } = await lostValue(write("inside/main.py", SOURCE));
  const reportWith = (file: string) => {
    const frames = [{ file: write(file, SOURCE), line: 5, code: "sesame()" }];
    const place = { node: "n0", frames, waits: [] };
    const result = {
      ...tested.result,
      threadSwitch: { unit: "thread", place },
    };
    return reportOf({ ...tested, result });
  };
  match(await reportWith("inside/b.py"), /sesame/);
  doesNotMatch(await reportWith("outside/b.py"), /sesame/);
});
