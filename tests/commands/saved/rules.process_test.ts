/** The exact rules and messages of `gyre.json` and `--save`. */
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { assertEquals } from "@std/assert";
import { LEAKS_COMMAND } from "../../../lib/commands/leaks/main.ts";
import { readSelection } from "../../../lib/commands/challenges/selection.ts";
import { type Entry, readEntries } from "../../../lib/commands/saved/entry.ts";
import { readSaved, writeSaved } from "../../../lib/commands/saved/file.ts";
import {
  describeIgnored,
  locateSaved,
} from "../../../lib/commands/saved/location.ts";
import {
  savedPrograms,
  unsavedPrograms,
} from "../../../lib/commands/saved/programs.ts";
import {
  isWorthSaving,
  save,
  savedFlags,
} from "../../../lib/commands/saved/requests.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { TEST_COMMAND } from "../../../lib/commands/test/main.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { outcome } from "../../support/outcome.ts";
import { replaced } from "../../support/replaced.ts";
import { root } from "../../support/root.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";
import { checkTable, forAll } from "../../support/commands/check_table.ts";
import { requestOf } from "../fake_computer.ts";
import { GO } from "../../support/commands/folder.ts";
import { refusal, words } from "../helpers.ts";

function mistakeIn(json: string): string {
  try {
    readEntries(JSON.parse(json));
    return "accepted";
  } catch (error) {
    return (error as Error).message;
  }
}

Deno.test("gyre.json: a mistake names its place, an example, and the wrong value", async () => {
  await checkTable(mistakeIn, {
    "1":
      'the file must be an object, such as {"challenges": {"1": {"bin": "echo"}}}, not 1',
    '{"challenges": []}':
      'challenges must be an object, such as {"1": {"bin": "echo"}}, not []',
    "{}": "accepted",
  });
  const path = 'bin must be a path, such as "cmd/echo"';
  const ofEntry = (fields: string) =>
    mistakeIn(`{"challenges": {"1": {${fields}}}}`).replace(
      "challenges.1.",
      "",
    );
  await checkTable(ofEntry, {
    "": `${path}, but is missing`,
    '"bin": ""': `${path}, not ""`,
    [`"bin": ["${"x".repeat(99)}"]`]: `${path}, not ["${"x".repeat(58)}`,
    '"zzzzzz": 1':
      'zzzzzz is unknown: the known keys are "bin", "options", "env" and "args"',
  });
  await checkTable((fields) => ofEntry(`"bin": "a", ${fields}`), {
    '"args": ["a", 1]':
      'args must be a list of strings, such as ["--mode", "2"], not ["a",1]',
    '"options": 1':
      'options must be an object, such as {"topology": "tree4"}, not 1',
    '"env": 1': 'env must be an object, such as {"MODE": "tree"}, not 1',
    '"env": {"1A": ""}': "env.1A is not the name of a variable",
    '"env": {"_a1": "", "B": ""}': "accepted",
    '"options": {"strict": false, "concurrency": "2n", "rate": 1}': "accepted",
    ...Object.fromEntries(["workload", "node", "nodes-file"].map((name) => [
      `"options": {"${name}": "a"}`,
      `options.${name} can't be saved: pass --${name} on the command line`,
    ])),
  });
  for (const name of ["rate", "concurrency"]) {
    const text = ofEntry(`"bin": "a", "options": {"${name}": "x"}`);
    assertEquals(
      text.split(" must ")[0],
      `options.${name} is wrong: the value`,
    );
  }
});

Deno.test("gyre.json: an option becomes a flag, unless it is false or the user names nodes", () => {
  const options = { strict: false, "log-stderr": true, rate: "-1", nodes: "a" };
  const flags = (line: string) =>
    savedFlags(TEST, parseWithoutHelp(TEST, words(line)), { bin: "", options })
      .join(" ");
  assertEquals(flags(""), "--log-stderr --rate=-1 --nodes a");
  assertEquals(flags("--node-count 2 --seed 1"), "--log-stderr --rate=-1");
});

Deno.test("--save: a row that didn't start is saved only if its program is meant for it", () => {
  const rows = [
    {},
    { untestedReason: "not-started" },
    { untestedReason: "not-started", mayBeUnsolved: true },
    { untestedReason: "no-reply" },
  ] as const;
  assertEquals(
    rows.map((row) => isWorthSaving({ id: "1", program: "a", ...row })),
    [true, true, false, false],
  );
});

posixTest(
  "--save: it says what it has saved, what it has left out, and which secrets are new",
  () => {
    const folder = folderWith();
    const path = join(folder, "gyre.json");
    const saved = (...lines: string[]) => {
      const said: string[] = [];
      const requests = lines.map((line) => requestOf(TEST, line, folder));
      said.push(save(readSaved(path), requests, (text) => said.push(text)));
      return said.map((text) => text.replace(path, "FILE"));
    };
    const advice =
      "as plain text. To keep a secret out of it, export that in your shell instead of using --env";
    const secrets = "--env A_KEY=made-up-1 --env B_KEY=made-up-2";
    assertEquals(saved(), ["no challenge ran, so FILE is unchanged"]);
    assertEquals(saved("1 --save --rate 5"), ["saved challenge 1 in FILE"]);
    assertEquals(saved(`1 --seed 1 --json ${secrets}`, `2 ${secrets}`), [
      `FILE gets the values of A_KEY and B_KEY ${advice}`,
      "saved challenges 1 and 2 in FILE, without --seed and --json",
    ]);
    assertEquals(saved(`2 ${secrets}x`), [
      `FILE gets the value of B_KEY ${advice}`,
      "saved challenge 2 in FILE",
    ]);
  },
);

posixTest(
  "--save: the file is indented and sorted, and only its own folder becomes the root",
  () => {
    const folder = folderWith();
    const path = join(folder, "gyre.json");
    const args = [`${folder}/a`, `${folder}.b`, `${folder}-c`];
    const entry: Entry = { bin: folder, options: {}, env: {}, args };
    writeSaved(path, new Map([["2", entry], ["1", { bin: folder }]]));
    const challenges = {
      1: { bin: "." },
      2: { bin: ".", args: ["${root}/a", ...args.slice(1)] },
    };
    assertEquals(
      readFileSync(path, "utf8"),
      `${JSON.stringify({ challenges }, null, 2)}\n`,
    );
  },
);

posixTest(
  "--save: it gives up on a lock after five seconds, and removes only its own lock",
  async () => {
    const write = (folder: string) =>
      refusal(() => writeSaved(join(folder, "gyre.json"), new Map()));
    const locked = folderWith({ "gyre.json.lock": "" });
    let waitedMs = 0;
    using _ = replaced<object>(Atomics, {
      wait: (...args: number[]) => waitedMs += args[3]!,
    });
    assertEquals(
      (await write(locked)).replaceAll(/\S*\//g, ""),
      "gyre.json can't be written: it is locked. If no other --save is running, remove gyre.json.lock",
    );
    assertEquals([waitedMs, readdirSync(locked)], [5000, ["gyre.json.lock"]]);
    const broken = folderWith({ "gyre.json": "{" });
    assertEquals(
      await write(broken),
      `${broken}/gyre.json is not valid JSON in line 1: the JSON ends before a key in double quotes`,
    );
    assertEquals(readdirSync(broken), ["gyre.json"]);
  },
);

posixTest(
  "gyre.json: it may be blank, have 1 MB, and repeat a text that is no key",
  () =>
    checkTable((name) => {
      const texts: Record<string, string> = {
        blank: " \n",
        large: "{}".padEnd(1e6),
        values: '{"challenges": {"1": {"bin": "bin", "args": ["a", "a"]}}}',
        spaced: '{"challenges": {"1": {"bin" : "a", "bin"  : "b"}}}',
        quote: '{"challenges": {"1": {"bin": "“a”"}}}',
      };
      const folder = folderWith({ "gyre.json": texts[name]! });
      return refusal(() => readSaved(join(folder, "gyre.json")))
        .then((text) => text.replace(`${folder}/`, ""));
    }, {
      ...forAll("blank large values quote", "accepted"),
      spaced: "gyre.json: challenges.1.bin appears twice: remove one",
    }),
);

posixTest(
  "gyre.json: a file that is ignored is named with the reason",
  async () => {
    await checkTable(
      (name) => locateSaved(folderWith({ [name]: "" })).ignored?.reason,
      {
        ...forAll(
          ".gyre.json gyre.jsonc gyre.json5 gyre.json.json",
          "misnamed",
        ),
        ...forAll("my-gyre.json gyre.json.bak gyre.jsonl", undefined),
      },
    );
    assertEquals([
      describeIgnored({ path: "a", reason: "misnamed" }),
      describeIgnored({ path: "a", reason: "foreign" }),
    ], [
      "a is ignored: to use it, rename it to gyre.json",
      `a is ignored, because another user owns it. If you trust it, run Gyre in ${Deno.cwd()}`,
    ]);
  },
);

function repository(challenges: object) {
  const programs = words("echo kafka counter test-ids txn/inner")
    .map((name) => [`${name}/main.go`, GO]);
  return folderWith({
    ...Object.fromEntries(programs),
    "go.mod": "",
    "gyre.json": JSON.stringify({ challenges }),
  });
}

posixTest(
  "gyre.json: programs that it doesn't name are listed, except tools",
  () => {
    const folder = repository({
      1: { bin: "echo" },
      4: { bin: "counter/built" },
      "6a": { bin: "txn" },
    });
    const unsaved = unsavedPrograms(
      readSaved(join(folder, "gyre.json")),
      folder,
    );
    assertEquals(unsaved.map(({ path }) => path), [
      join(folder, "kafka"),
      join(folder, "txn/inner"),
    ]);
  },
);

posixTest(
  "gyre.json: all means its challenges that the command checks, and each needs a program",
  async () => {
    const folder = repository({ 2: { bin: "echo" }, 4: { bin: "counter" } });
    const tableOf = (line: string, command = LEAKS_COMMAND as never) => {
      const { table } = readSelection(command, [
        ...words(line),
        "--bin",
        folder,
      ]);
      return { ...table, unsaved: table?.unsaved.length };
    };
    assertEquals(tableOf("all 1"), {
      ids: ["4", "1"],
      named: ["4", "1"],
      unlisted: words("3a 3b 3c 3d 3e 5a 5b 5c 6a 6b 6c"),
      unsaved: 2,
    });
    assertEquals(tableOf("1 4 1"), {
      ids: ["1", "4"],
      named: ["1", "4", "1"],
      unlisted: [],
      unsaved: 0,
    });
    const other = repository({ 2: { bin: "echo" } });
    assertEquals(
      await refusal(() =>
        readSelection(LEAKS_COMMAND, ["all", "--bin", other])
      ),
      `${other}/gyre.json has no challenge that this command checks`,
    );
  },
);

posixTest(
  "arguments: without --bin, a word that is no challenge gets advice",
  () => {
    const dashes = "for the program follow after --";
    return checkTable(
      (line) => refusal(() => readSelection(TEST_COMMAND, words(line))),
      {
        "kafka": "'kafka' is no challenge: did you mean -w kafka?",
        "kafka --samples a": `'kafka' is no challenge: arguments ${dashes}`,
        "zzz":
          `'zzz' is no challenge: write all, or a list such as 3a 3b. Arguments ${dashes}`,
        "-w echo --save":
          "--save needs a challenge, as in gyre test 3d --bin ./node --save",
      },
    );
  },
);

posixTest(
  "gyre.json: a backslash separates folders, unless a file has it in its name",
  () => {
    const challenges = { 1: { bin: "a\\b" }, 2: { bin: "a\\c" } };
    const text = JSON.stringify({ challenges });
    const folder = folderWith({ "gyre.json": text, "a\\b": "" });
    const { entries } = readSaved(join(folder, "gyre.json"));
    assertEquals(
      [...entries.values()],
      [{ bin: join(folder, "a\\b") }, { bin: join(folder, "a/c") }],
    );
  },
);

posixTest(
  "gyre.json: --bin keeps the entries of its own program, or of the solutions in its folder",
  () => {
    const folder = repository({
      1: { bin: "echo" },
      2: { bin: "echo/inner" },
      4: { bin: "/elsewhere" },
    });
    const file = readSaved(join(folder, "gyre.json"));
    const kept = (
      bin: string,
      mayBeProgram: boolean,
    ) => [...savedPrograms(file, join(folder, bin), { mayBeProgram }).keys()];
    assertEquals(kept("echo", true), ["1"]);
    assertEquals(kept("echo", false), ["1", "2"]);
    assertEquals(kept("kafka", false), []);
    assertEquals(kept(".", true), ["1", "2", "4"]);
  },
);

posixTest(
  "gyre.json: an entry covers the files at the top of its project and of src/",
  () => {
    const node = 'import sys\nif __name__ == "__main__":\n  sys.stdin\n';
    const names = words("p/a.py p/src/b.py p/src/deep/c.py p/other/d.py");
    const folder = folderWith(Object.fromEntries(names.map((n) => [n, node])));
    const entries = new Map([["1", { bin: join(folder, "p") }]]);
    const unsaved = unsavedPrograms({ path: "", entries }, folder);
    assertEquals(
      unsaved.map(({ path }) => relative(folder, path)).sort(),
      ["p/other/d.py", "p/src/deep/c.py"],
    );
  },
);

posixTest(
  "--save: a path through a link counts as inside the project if $PWD has that link",
  async () => {
    const [cwd, link] = [folderWith(), join(folderWith(), "link")];
    Deno.symlinkSync(cwd, link);
    const entry = { bin: join(link, "echo"), args: [join(link, "data")] };
    const script = `
      import { writeSaved } from "${root}lib/commands/saved/file.ts";
      writeSaved("gyre.json", new Map([["1", ${JSON.stringify(entry)}]]));`;
    await outcome([Deno.execPath(), "eval", script], {
      cwd,
      env: { PWD: link },
    });
    assertEquals(JSON.parse(readFileSync(join(cwd, "gyre.json"), "utf8")), {
      challenges: { 1: { bin: "echo", args: ["${root}/data"] } },
    });
  },
);
