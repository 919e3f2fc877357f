/** From V8's positions and counters to the user's lines. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import {
  type RawReport,
  translate,
} from "../../../../lib/tools/languages/javascript/report.ts";
import {
  mapOrigins,
  mappedFiles,
} from "../../../../lib/tools/languages/javascript/source_map.ts";
import {
  folderWith,
  posixTest,
  touch,
} from "../../../support/languages/fakes.ts";

function scriptWith(...lines: string[]) {
  const code = lines.join("\n");
  return { file: join(folderWith({ "a.js": code }), "a.js"), code, mapUrl: "" };
}

function report(fields: Partial<RawReport>) {
  return translate({
    runtime: "JavaScript",
    writes: [],
    stacks: [],
    scripts: [],
    isMapped: false,
    ...fields,
  });
}

posixTest(
  "source maps: segments are differences, and only the user's current files count",
  () => {
    const map = JSON.stringify({
      sourceRoot: "src",
      sources: ["a.ts", "node_modules/b.ts", "new.ts"],
      mappings: "AAAA,gBAEA,C;;ECDA,CCAA",
    });
    const folder = folderWith({
      "a.js": "//# sourceMappingURL=a.map",
      "a.map": map,
      "src/a.ts": "",
      "src/node_modules/b.ts": "",
      "src/new.ts": "",
    });
    const [file, source, newer] = ["a.js", "src/a.ts", "src/new.ts"].map((
      name,
    ) => join(folder, name)) as [string, string, string];
    const origins = (mapUrl: string) => mapOrigins({ file, code: "", mapUrl });
    touch(newer, 1);
    assertEquals(origins("a.map"), [
      [[0, source, 1], [16, source, 3], [17]],
      [],
      [[2], [3, newer, 2]],
    ]);
    touch(newer, 2);
    assertEquals(origins(`data:application/json;base64,${btoa(map)}`)[2], [
      [2],
      [3],
    ]);
    assertEquals(origins("missing.map"), []);
    assertEquals([mappedFiles(file), mappedFiles(source)], [
      [source, newer],
      [],
    ]);
  },
);

posixTest(
  "without a source map, code has origins only if no word has moved",
  () => {
    const script = scriptWith("let a: T", "b");
    const { file } = script;
    assertEquals(
      mapOrigins({ ...script, code: "let a   \nb//# sourceURL=x" }),
      [
        [[0, file, 1], [4, file, 1]],
        [[0, file, 2]],
      ],
    );
    assertEquals(mapOrigins({ ...script, code: "let a\n b" }), []);
  },
);

posixTest(
  "a line is missed if none of it ran, unless it only opens a function or a branch",
  () => {
    const script = scriptWith(
      "function f() {",
      "  a();",
      "}",
      "if (x) b();",
      "else {",
      "  c();",
      "}",
    );
    const functions = [
      {
        ranges: [{ startOffset: 0, endOffset: script.code.length, count: 1 }, {
          startOffset: script.code.indexOf("b()"),
          endOffset: script.code.length,
          count: 0,
        }],
      },
      {
        ranges: [{
          startOffset: 0,
          endOffset: script.code.indexOf("if"),
          count: 0,
        }],
      },
    ];
    const scripts = [{ ...script, functions }];
    assertEquals(report({ scripts, isFinal: true }).counts, [{
      file: script.file,
      ran: [4],
      missed: [2, 6],
    }]);
    assertEquals(report({ scripts }).counts, undefined);
    assertEquals(
      report({
        scripts: [...scripts, scriptWith("new Worker(a)")],
        isFinal: true,
      }).counts,
      undefined,
    );
  },
);

posixTest(
  "a stack has the user's calls, unless all of them only await a library",
  () => {
    const script = scriptWith("a();", " b();");
    const { file } = script;
    const stacks: RawReport["stacks"] = [
      [["/other.js", 1, 1, false], [file, 2, 2, false], [file, 1, 1, true]],
      [["/other.js", 1, 1, false], [file, 1, 1, true]],
      [[file, 2, 1, false]],
    ];
    const places = [{ file, line: 2 }, { file, line: 1 }];
    const translated = report({
      scripts: [script],
      stacks,
      running: 0,
      handlers: [["echo", 0]],
    });
    assertEquals(translated.stacks, [places, [], []]);
    assertEquals([translated.running, translated.files], [places, [file]]);
    assertEquals(translated.handlers, [["echo", [{
      file,
      line: 2,
      isHandler: true,
    }]]]);
    assertEquals(report({ scripts: [script], stacks, isMapped: true }).stacks, [
      places,
      [],
      places.slice(0, 1),
    ]);
    assertEquals(
      report({ scripts: [script, { ...script, code: "a();" }], stacks }).stacks,
      [[], [], []],
    );
  },
);

posixTest(
  "an await is blocked unless it sleeps, is in an unbounded loop, or waits for another blocked one",
  () => {
    const script = scriptWith(
      "while (true) {",
      "  async function f() {",
      "    while (a) b();",
      "    await reply; // no sleep",
      "  }",
      "",
      "  await work;",
      "}",
      "await sleep(1);",
      "await f();",
      "g();",
      "await other;",
    );
    const lines = [[4, 10], [7], [9], [10], [11], [12, 9]];
    const stacks = lines.map((stack) =>
      stack.map((
        line,
      ): RawReport["stacks"][0][0] => [script.file, line, 9, false])
    );
    const all = [...lines.keys()];
    const { waiting, parked } = report({
      scripts: [script],
      stacks,
      waiting: all,
      parked: all,
    });
    assertEquals(waiting!.map(([first]) => first!.line), [4]);
    assertEquals(parked!.map(([first]) => first!.line), [4, 7, 9, 10, 12]);
  },
);

posixTest("source maps: a root may end with a slash", () => {
  const map = { sourceRoot: "src/", sources: ["../lib/a.ts"], mappings: "" };
  const folder = folderWith({
    "a.js": "//# sourceMappingURL=a.map",
    "a.map": JSON.stringify(map),
    "lib/a.ts": "",
  });
  assertEquals(mappedFiles(join(folder, "a.js")), [join(folder, "lib/a.ts")]);
});
