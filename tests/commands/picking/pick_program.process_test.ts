/** The programs of a repository, and the challenges that their names stand for. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { join, relative } from "node:path";
import {
  listCandidateFiles,
  pickProgram,
} from "../../../lib/commands/picking/pick_program.ts";
import {
  programsFor,
  withProgramFor,
} from "../../../lib/commands/picking/programs.ts";
import { CHALLENGES } from "../../../lib/testing/maelstrom/challenges.ts";
import { programsIn } from "../../../lib/tools/languages/programs.ts";
import { test } from "../../support/permissions.ts";
import { GO, inFolder, PYTHON } from "../../support/commands/folder.ts";

Deno.test("a name picks a program only if it leaves no doubt", () => {
  // The programs, then the pick of some challenges. ? lists candidates, and - is none.
  for (
    const [names, expected] of Object.entries({
      "cmd/1-echo cmd/03A_x cmd/6bc-y": "1=0 2=- 3a=1 3b=- 6a=- 6b=2 6c=2",
      "1echo 2uid ch4 5C1-Kafka 5C2-Kafka": "1=0 2=1 4=2 5c=? 5b=-",
      "src/bin/guids.rs gCounter.js txn.py": "1=- 2=0 4=1 6a=2 6c=2",
      "broadcast/a broadcast-b kafka/3/c": "3a=0 3b=1 3c=-",
      "broadcast.go broadcast_d.go broadcast_e.go": "3a=0 3c=0 3d=1 3e=2",
      "broadcast-3a broadcast-3b broadcast": "3b=1 3c=2",
      "kafka kafka-5b": "5a=0 5b=1 5c=?",
      "broadcast/single broadcast/efficient-part-2": "2=- 3a=0 3b=- 3d=- 3e=1",
      "txn-uncommitted txn-read-committed": "6a=- 6b=0 6c=1",
      "counter-cas counter-crdt": "4=?",
      "g_counter.py pn_counter.py lib/g_counter.py": "4=0",
      "challenge-6-raft txn-datomic test_echo.py old/2": "1=? 2=? 6a=?",
      "3d_broadcast/tree.py": "3d=?",
      "03-broadcast 04-broadcast 05-gossip 06-counter": "3a=? 4=3 5a=? 6a=-",
      "v2 tool4 guide build": "2=- 4=-",
      "echo-and-kafka": "1=? 5a=?",
      "echo/app.py kafka/cmd/server txn/src/bin/x.rs": "1=0 5a=1 6a=2",
      "3c/__main__.py 4/go/main.go cmd/2/cmd/test": "2=? 3c=0 4=1",
      "1/main.py plots/2024_latency.py 2024_notes.py docs/9-x.py": "1=0",
      "broadcast-3a-to-3c 3d_3e 5b-c": "3a=0 3b=0 3c=0 3d=1 3e=1 5a=- 5c=2",
      "3a-and-3c.py 6a-6c-txn kafka-5abc": "3a=0 3b=- 3c=0 5b=2 6b=1",
      "3a-3c-3e 1-to-2 x/04-to-5b": "1=1 2=1 3b=- 3e=0 4=2 5b=2 5c=-",
      "broadcast-3a-add broadcast-3c-bad": "3a=0 3b=- 3c=1 3d=-",
    })
  ) {
    const programs = names.split(" ");
    const found = programs.map((path) => ({ path, kind: "program" as const }));
    const picks = expected.replace(/(\w+)=\S+/g, (_, id) => {
      const { program, candidates: [first] } = pickProgram(
        id,
        listCandidateFiles(found, "."),
      );
      return `${id}=${program ? programs.indexOf(program) : first ? "?" : "-"}`;
    });
    assertEquals(picks, expected, names);
  }
});

test("the programs of a folder are those with a main part, outside other people's code", () =>
  inFolder({
    "cmd/echo/main.go": GO,
    "cmd/echo/more.go": "package main\n",
    "files/a.go": GO,
    "files/main.go": GO,
    "library/main.go": "package library\n\nfunc main() {}\n",
    "crate/src/main.rs": "#[tokio::main]\nasync fn main() {}\n",
    "crate/src/lib.rs": "pub fn run() {}\n",
    "py/main.py": PYTHON,
    "py/node.py": "class Node:\n    def run(self):\n        main()\n",
    "js/echo.js": "new Node().run();\n",
    "test.sh": "#!/usr/bin/env bash\nmaelstrom test\n",
    "vendor/x/main.go": GO,
    "maelstrom/demo/python/echo.py": PYTHON,
    ".venv/echo.py": PYTHON,
    "node_modules/echo/index.js": "new Node().run();\n",
    "marked/main.go": `\ufeff${GO}`,
    "visible/src/main.rs": "pub(crate) fn main() {}\n",
  }, (folder) =>
    assertEquals(
      programsIn(folder).flatMap(({ path, kind }) =>
        kind === "program" ? path : []
      ),
      "cmd/echo crate files/a.go files/main.go js/echo.js marked py/main.py visible"
        .split(" ").map((name) => join(folder, name)),
    )));

const UNSEEN = "from node import Node\nNode().listen()\n";

/** Describes the choices for a command: "1=echo.py" runs a program, "1?a,b" lists candidates, and "+a" is under "Not run". */
async function choices(named: string, files: Record<string, string>) {
  let text = "";
  await inFolder(files, async (folder) => {
    const short = (path: string) =>
      relative(folder, path).replaceAll("\\", "/") || ".";
    const ids = named === "all" ? [...CHALLENGES.keys()] : named.split(" ");
    try {
      if (ids.length === 1) {
        const prepare = (program: string) => Promise.resolve(program);
        text = short(await withProgramFor(named, folder, prepare, () => {}));
        return;
      }
      const { picks, others } = await programsFor(
        ids,
        named.split(" "),
        folder,
      );
      text = [
        ...picks.flatMap(({ program, candidates }, i) =>
          program
            ? `${ids[i]}=${short(program)}`
            : candidates.length > 0
            ? `${ids[i]}?${candidates.map(short)}`
            : []
        ).filter((one) => !/^.[b-e]/.test(one) || named !== "all"),
        ...others.map((path) => `+${short(path)}`),
      ].join(" ");
    } catch (error) {
      text = (error as Error).message.replaceAll(folder, "DIR");
    }
  });
  return text;
}

test("all starts a folder's only program, unless it looks like a tool", async () => {
  const nodesInC = { "echo.c": "", "broadcast.c": "", "run_tests.py": PYTHON };
  for (const named of ["all", "1 3b", "3b"]) {
    match(await choices(named, nodesInC), /(^|=)broadcast\.c/);
  }
  match(await choices("4", nodesInC), /^no program .*run_tests/);
  const module = { "go.mod": "", "cmd/helper/main.go": GO };
  match(await choices("all", { "helper.py": PYTHON }), /^no program /);
  assertEquals(await choices("all", module), EVERY("cmd/helper"));
  assertEquals(await choices("1 2", module), "1=. 2=.");
  assertEquals(await choices("3b", { "helper.py": PYTHON }), "helper.py");
  assertEquals(
    await choices("all", { "node.go": GO, "echo.go": "package main" }),
    "1=. 2=. 3a=. 4=. 5a=. 6a=.",
  );
});

test("a file that is named after a challenge is run or listed", async () => {
  const unseen = { "echo.py": PYTHON, "broadcast.py": UNSEEN, "node.py": "" };
  assertEquals(await choices("all", unseen), "1=echo.py 3a=broadcast.py");
  assertEquals(await choices("3b", unseen), "broadcast.py");
  assertEquals(
    await choices("3b", { ...unseen, "test_it.py": "import broadcast" }),
    "broadcast.py",
  );
  assertEquals(
    await choices("3b", {
      "go.mod": "",
      "echo/main.go": GO,
      "broadcast.py": UNSEEN,
    }),
    "broadcast.py",
  );
  const others = {
    "echo.py": `import counter\n${PYTHON}`,
    "counter.py": "",
    "kafka.cpp": "",
    "txn/txn.go": "package txn",
    "scripts/ids.py": "",
    "broadcast": "#!/bin/sh",
  };
  assertEquals(
    await choices("all", others),
    "1=echo.py 4?counter.py 5a=kafka.cpp +broadcast +scripts/ids.py +txn/txn.go",
  );
  for (const id of ["2", "3b", "4", "6a"]) {
    match(
      await choices(id, others),
      /^(no program in|the program for .* is unclear)/,
    );
  }
});

test("a script that may start no node gives way to the programs around it", async () => {
  assertEquals(
    await choices("3c 3d", { "broadcast/main.go": GO, "3d.py": "" }),
    "3c=broadcast 3d=broadcast",
  );
  assertEquals(
    await choices("3c 3d", { "broadcast.py": PYTHON, "3d.py": UNSEEN }),
    "3c=broadcast.py 3d=3d.py",
  );
  const handlers = { "main.py": `import echo\n${PYTHON}`, "echo.py": "" };
  assertEquals(await choices("1", handlers), "main.py");
});

test("a script with further words in its name runs only if it reads stdin", async () => {
  const files = {
    "broadcast.py": UNSEEN,
    "broadcast_latency.py": PYTHON,
    "sum_up_3c.py": PYTHON,
    "fast_echo.py": "import loop",
    "loop.py": "from .wire import lines",
    "wire.py": "lines = sys.stdin",
    "kafka-timings.js": 'import fs from "node:fs";\nmain();',
    "txn_checker.py": `import sys\n${PYTHON}    print(sys.stdin.read())`,
  };
  assertEquals(
    await choices("1 3c 3d 5a 6a", files),
    "1=fast_echo.py 3c=broadcast.py 3d=broadcast.py 5a?kafka-timings.js 6a?txn_checker.py",
  );
});

const READS = "for await (const line of Deno.stdin.readable) handle(line);";
const EVERY = (path: string) =>
  ["1", "2", "3a", "4", "5a", "6a"].map((id) => `${id}=${path}`).join(" ");

test("TypeScript is picked like JavaScript, and gives way to an equal rival", async () => {
  const files = {
    "echo.ts": READS,
    "echo.d.ts": "",
    "echo.test.ts": 'import "./echo";',
    "kafka.ts": `${READS}\nmain();`,
    "kafka/main.go": GO,
  };
  assertEquals(await choices("1 5a", files), "1=echo.ts 5a=kafka");
  const one = { "main.ts": `import "./echo.ts";\n${READS}`, "echo.ts": "" };
  assertEquals(await choices("1", one), "main.ts");
  assertEquals(await choices("all", one), EVERY("main.ts"));
});

test("all starts the script that a manifest names, if it reads stdin", async () => {
  const files = {
    "src/app.ts": READS,
    "deploy.ts": "",
    "gyre/package.json": '{ "name": "@gyre/node" }',
    "gyre/echo.ts": READS,
  };
  for (
    const manifest of [
      {
        "deno.jsonc":
          '{ // mine\n"tasks": { "start": "deno run src/app.ts", }, }',
      },
      {
        "package.json":
          '\ufeff{ "main": "index.js", "bin": { "x": "./dist/app.js" } }',
      },
    ] as Record<string, string>[]
  ) {
    assertEquals(
      await choices("all", { ...files, ...manifest }),
      EVERY("src/app.ts"),
    );
  }
  for (const text of ['{ "main": "deploy.ts" }', "null", "{"]) {
    const other = { ...files, "main.ts": READS, "package.json": text };
    assertEquals(await choices("all", other), EVERY("main.ts"));
  }
});

test("the programs of Maven and Gradle are modules, not classes", async () => {
  const main = "class A { public static void main(String[] a) {} }";
  const single = {
    "pom.xml": "",
    "src/main/java/Main.java": main,
    "src/main/java/Echo.java": "",
  };
  assertEquals(await choices("all", single), EVERY("."));
  const modules = {
    "echo/build.gradle.kts": "",
    "echo/src/main/kotlin/App.kt": "fun main() {}",
    "common/build.gradle.kts": "",
    "common/src/main/kotlin/Broadcast.kt": "",
  };
  assertEquals(await choices("all", modules), "1=echo");
});
