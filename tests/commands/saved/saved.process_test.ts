/** `gyre.json`, `--save`, and the defaults of a command line. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { doesNotMatch, match, throws } from "node:assert/strict";
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { readSaved, writeSaved } from "../../../lib/commands/saved/file.ts";
import { test } from "../../support/permissions.ts";
import { GO, inFolder, PYTHON } from "../../support/commands/folder.ts";
import { ECHO, gyreIn } from "../../support/commands/repository.ts";
import { requestsIn } from "../requests.ts";
import { outcome } from "../../support/outcome.ts";

const json = (challenges: object) => JSON.stringify({ challenges });

const SOLUTIONS = {
  "go.mod": "",
  "1-echo/main.go": GO,
  "ch3/tree/main.go": GO,
  "4-cas/main.go": GO,
  "4-crdt/main.go": GO,
};
const TREE = {
  bin: "ch3/tree",
  options: { topology: "tree4", "node-count": 9, strict: true },
  env: { A: "1", B: "2" },
  args: ["x"],
};
const SAVED = {
  ...SOLUTIONS,
  "gyre.json": json({ "3d": TREE, 4: { bin: "4-cas" } }),
};
const TREE_OPTIONS = "--topology tree4 --node-count 9 --strict";
const TREE_START = "--env A=1 --env B=2 -- x";
const TREE_LINE = `3d --bin ch3/tree ${TREE_OPTIONS} ${TREE_START}`;

test("defaults: the program is ., and the challenges are all", () =>
  inFolder(SOLUTIONS, async (cwd) => {
    const expected = {
      "test 1": ["1 --bin 1-echo"],
      "test": ["1 --bin 1-echo"],
      "test --seed 4": ["1 --seed 4 --bin 1-echo"],
      "test --seed 4 1 -- 2": ["1 --seed 4 --bin 1-echo -- 2"],
      "test -w echo": ["-w echo --bin ."],
      "sim 1": ["1 --bin 1-echo"],
      "sim -w echo": ["-w echo --bin ."],
      "sim": ["1 --bin 1-echo"],
      "leaks": ["1 --bin 1-echo"],
    };
    assertEquals(await requestsIn(cwd, Object.keys(expected)), expected);
    assert(!existsSync(join(cwd, "gyre.json")));
    const { code, stderr } = await gyreIn(cwd, "test 4 4-cas");
    assertEquals(code, 254);
    assertStringIncludes(stderr, "did you mean --bin 4-cas?");
  }));

test("gyre.json: all means its challenges, and the command line overrides it", () =>
  inFolder(SAVED, async (cwd) => {
    const forOthers = "--topology tree4 --node-count 9";
    const expected = {
      "test": [TREE_LINE, "4 --bin 4-cas"],
      "test all --bin .": [TREE_LINE, "4 --bin 4-cas"],
      "test all 1": [TREE_LINE, "4 --bin 4-cas", "1 --bin 1-echo"],
      "test 3d": [TREE_LINE],
      "test 3d --bin .": [TREE_LINE],
      "test 3d --bin ch3/tree": [TREE_LINE],
      "test 3d --bin 4-cas": [`3d --bin 4-cas ${TREE_OPTIONS}`],
      "test 3d --topology line --nodes a,b --env A=0 -- y": [
        "3d --topology line --nodes a,b --env A=0 --bin ch3/tree --strict --env B=2 -- y",
      ],
      "test -w broadcast --bin 4-cas": ["-w broadcast --bin 4-cas"],
      "sim": [`3d --bin ch3/tree ${forOthers} ${TREE_START}`, "4 --bin 4-cas"],
      "sim -w echo": ["-w echo --bin ."],
      "sim -w kafka-raft": ["-w kafka-raft"],
      "sim 4 --node x.ts": ["4 --node x.ts"],
      "leaks 3d": [`3d --bin ch3/tree ${forOthers} ${TREE_START}`],
    };
    assertEquals(await requestsIn(cwd, Object.keys(expected)), expected);
    assertEquals(await requestsIn(join(cwd, "ch3"), ["test 4 --bin .."]), {
      "test 4 --bin ..": ["4 --bin ../4-cas"],
    });
  }));

test("gyre.json: --bin . overrides it if that folder is a program itself", () =>
  inFolder({ ...SAVED, "main.go": GO }, async (cwd) => {
    const expected = {
      "test 4": ["4 --bin 4-cas"],
      "test 4 --bin .": ["4 --bin ."],
      "test all --bin .": [TREE_LINE, "4 --bin 4-cas"],
    };
    assertEquals(await requestsIn(cwd, Object.keys(expected)), expected);
  }));

test("--save: it records what ran, keeps other entries, and survives a move", () =>
  inFolder(SOLUTIONS, async (folder) => {
    const cwd = Deno.realPathSync(folder);
    const file = join(cwd, "gyre.json");
    await requestsIn(cwd, [
      "test all --save --seed 1",
      `test 3d --bin ${cwd}/ch3/tree --topology tree4 --nemesis kill,pause --availability total --env F=${cwd}/f --save -- ${cwd} ${cwd}2`,
      "test 4 --bin 4-cas --save -- x",
      "test 4 --rate 5 --save",
    ]);
    const text = Deno.readTextFileSync(file);
    assertEquals(text.match(/^ {4}"\w+/gm), ['    "1', '    "3d', '    "4']);
    assertEquals(JSON.parse(text).challenges, {
      "1": { bin: "1-echo" },
      "3d": {
        bin: "ch3/tree",
        options: { topology: "tree4", nemesis: "kill,pause", availability: 1 },
        env: { F: "${root}/f" },
        args: ["${root}", `${cwd}2`],
      },
      "4": { bin: "4-cas", options: { rate: 5 }, args: ["x"] },
    });
    await inFolder({}, (clone) => {
      cpSync(cwd, clone, { recursive: true });
      const { bin, env } = readSaved(join(clone, "gyre.json")).entries.get(
        "3d",
      )!;
      assertEquals([bin, env], [join(clone, "ch3/tree"), { F: `${clone}/f` }]);
    });
  }));

test("--save: it records a module's only program, which stays right beside a second one", () =>
  inFolder(
    { "go.mod": "", "cmd/a/main.go": GO, "plot.py": PYTHON },
    async (cwd) => {
      await requestsIn(cwd, ["test 4 --save"]);
      const { challenges } = JSON.parse(
        Deno.readTextFileSync(`${cwd}/gyre.json`),
      );
      assertEquals(challenges, { 4: { bin: "cmd/a" } });
    },
  ));

test("gyre.json: a byte order mark, CRLF and UTF-16 are fine", () =>
  inFolder({}, (cwd) => {
    const file = join(cwd, "gyre.json");
    const text = `\ufeff{\r\n"challenges": {"2": {"bin": "é"}}\r\n}\r\n`;
    const utf16 = Uint16Array.from(text, (one) => one.charCodeAt(0));
    for (const bytes of [new TextEncoder().encode(text), utf16]) {
      Deno.writeFileSync(file, new Uint8Array(bytes.buffer));
      writeSaved(file, new Map([["1", { bin: join(cwd, "echo") }]]));
      assertEquals(
        [...readSaved(file).entries.values()],
        [{ bin: join(cwd, "echo") }, { bin: join(cwd, "é") }],
      );
      doesNotMatch(Deno.readTextFileSync(file), /(?<!\r)\n/);
    }
  }));

test("gyre.json: a mistake gets its key and a suggestion, and nothing is lost", () =>
  inFolder({}, (cwd) => {
    const entry = (fields: object) => json({ "3d": { bin: "a", ...fields } });
    const mistakes = [
      ['{"challenges": {},}', "is not valid JSON"],
      [
        '{"challenges": {"1": {"bin": "}\\":"}, "1": {}}}',
        "challenges.1 appears twice",
      ],
      [entry({ options: { concurrency: "n" } }), "concurrency is wrong"],
      [entry({ args: ["x".repeat(1e6)] }), "over 1 MB"],
      ["[]", "the file must be an object"],
      ['{"chalenges": {}}', 'chalenges is unknown: did you mean "challenges"?'],
      ['{"3d": {}}', '3d must be inside "challenges"'],
      [json({ "3D": {} }), 'challenges.3D is unknown: did you mean "3d"?'],
      [json({ 7: {} }), 'challenges.7 is unknown: the known keys are "1"'],
      [
        json({ 1: "a" }),
        'challenges.1 must be an object, such as {"bin": "a"}',
      ],
      [json({ 1: {} }), "challenges.1.bin must be a path"],
      [
        entry({ arg: [] }),
        'challenges.3d.arg is unknown: did you mean "args"?',
      ],
      [entry({ program: "a" }), "challenges.3d.program is unknown"],
      [entry({ topology: "tree4" }), '3d.topology must be inside "options"'],
      [entry({ args: "x y" }), "3d.args must be a list of strings"],
      [entry({ args: ["\0"] }), "3d.args must be a list of strings"],
      [entry({ env: { A: 1 } }), "3d.env.A must be a string, not 1"],
      [entry({ env: { "A=B": "" } }), "A=B is not the name of a variable"],
      [entry({ options: { "--rate": 1 } }), 'did you mean "rate"?'],
      [entry({ options: { topology: "tre4" } }), "did you mean tree4?"],
      [entry({ options: { rate: true } }), "rate must be a string or a number"],
      [entry({ options: { strict: "yes" } }), "strict must be true or false"],
      [entry({ options: { seed: 1 } }), "pass --seed on the command line"],
      [entry({ options: { env: {} } }), 'env must be beside "options"'],
    ] as const;
    const file = join(cwd, "gyre.json");
    for (const [text, message] of mistakes) {
      Deno.writeTextFileSync(file, text);
      throws(
        () => writeSaved(file, new Map([["1", { bin: "a" }]])),
        (error: Error) => !assertStringIncludes(error.message, message)!,
      );
      assertEquals(Deno.readTextFileSync(file), text);
    }
  }));

test("--save: it waits for another one, and keeps its entry and the file's mode", () =>
  inFolder({ "gyre.json": "" }, (cwd) => {
    const file = join(cwd, "gyre.json");
    Deno.chmodSync(file, 0o600);
    const { mode } = Deno.statSync(file);
    // The other command ends while this one waits.
    Deno.writeTextFileSync(`${file}.lock`, json({ 2: { bin: "b" } }), {
      mode: 0o600,
    });
    const { wait } = Atomics;
    Atomics.wait = () => {
      Deno.renameSync(`${file}.lock`, file);
      return "ok";
    };
    try {
      writeSaved(file, new Map([["1", { bin: "a" }]]));
    } finally {
      Atomics.wait = wait;
    }
    assertEquals([...readSaved(file).entries.keys()], ["1", "2"]);
    assertEquals(Deno.statSync(file).mode, mode);
  }));

test("gyre.json: it applies in the subfolders of its repository", () =>
  inFolder({
    ...SOLUTIONS,
    ".git/HEAD": "",
    "clone/.git/HEAD": "",
    "py/ids/node.py": PYTHON,
    "gyre.json": json({
      2: { bin: "py\\ids" },
      4: { bin: "4-cas", options: { rate: 5 } },
    }),
  }, async (cwd) => {
    const both = ["2 --bin ../py/ids/node.py", "4 --bin . --rate 5"];
    const folders = {
      "4-cas": { "test": both, "sim": [both[0]!, "4 --bin ."] },
      "4-crdt": { "test 4 --save": ["4 --bin . --rate 5"] },
      "clone": { "test 4 --bin a": ["4 --bin a"] },
    };
    for (const [name, expected] of Object.entries(folders)) {
      assertEquals(
        await requestsIn(join(cwd, name), Object.keys(expected)),
        expected,
      );
    }
    match(Deno.readTextFileSync(join(cwd, "gyre.json")), /"bin": "4-crdt"/);
  }));

test("--save: it warns about the value of a variable, unless the file has that already", () =>
  inFolder({ "deno.json": "{}", "node.js": ECHO }, async (cwd) => {
    const line =
      "test 1 --bin node.js --time-limit 0.1 --env KEY=secret --env W=echo --save";
    const warning =
      /gyre.json gets the value of KEY as plain text[^]*saved challenge 1/;
    match((await gyreIn(cwd, line)).stderr, warning);
    doesNotMatch((await gyreIn(cwd, line)).stderr, warning);
  }));

test("gyre.json: in a parent folder, it counts only if the user owns it", () =>
  inFolder(
    { ".git/HEAD": "", "gyre.json": "{}", "mine/a": "" },
    async (cwd) => {
      const module = import.meta.resolve(
        "../../../lib/commands/saved/location.ts",
      );
      const owner = Deno.statSync(cwd).uid ?? 0;
      const script = `import { locateSaved } from "${module}";
      const cases = [[".", ${owner}], [".", ${owner + 1}], ["..", ${
        owner + 1
      }]];
      console.log(JSON.stringify(cases.map(([bin, id]) => locateSaved(bin, [id]))));`;
      const { stdout } = await outcome([Deno.execPath(), "eval", script], {
        cwd: join(cwd, "mine"),
      });
      const path = join("..", "gyre.json");
      assertEquals(JSON.parse(stdout), [
        { path },
        { path: "gyre.json", ignored: { path, reason: "foreign" } },
        { path },
      ]);
    },
  ));
