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
  const file = join(folderWith({ "a.js": code }), "a.js");
  return { scriptId: "1", file, code, mapUrl: "" };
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
    assertEquals(
      [mappedFiles(file), mappedFiles(source)],
      [[source, newer], []],
    );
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
  "a report has counts only if it is final, and no worker may have run code",
  () => {
    const script = scriptWith("a();");
    const ranges = [{ startOffset: 0, endOffset: 4, count: 1 }];
    const scripts = [script];
    const periods = [{ scripts: [{ scriptId: "1", functions: [{ ranges }] }] }];
    const coverage = { periods, cuts: [] };
    assertEquals(report({ scripts, coverage }).counts, [{
      file: script.file,
      lines: [{ line: 1, count: 1 }],
    }]);
    assertEquals(report({ scripts }).counts, undefined);
    assertEquals(
      report({ scripts: [script, scriptWith("new Worker(a)")], coverage })
        .counts,
      undefined,
    );
  },
);

posixTest(
  "a rejection names the call that keeps its promise, or else the await that passed it on",
  () => {
    const script = scriptWith("return new Promise(f);", "rpc();", "await a;");
    const at = (...lines: number[]): RawReport["stacks"][number] =>
      lines.map((line) => [script.file, line, 1, false]);
    const stacks = [at(1, 2), at(1), at(3), []];
    const unhandled = (fields: Partial<RawReport>) =>
      report({ scripts: [script], stacks, exit: 3, ...fields }).unhandled;
    const lineOf = (rejection: RawReport["rejection"] & object) =>
      unhandled({ rejection })?.call?.line;
    assertEquals(lineOf({ created: 0, awaited: 2 }), 2);
    assertEquals(lineOf({ created: 1, awaited: 2 }), 3);
    assertEquals(unhandled({ rejection: { created: 1 } }), { call: undefined });
    assertEquals(unhandled({}), undefined);
    assertEquals(unhandled({ rejection: { created: 0 }, exit: 1 }), undefined);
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
