/** Picks that come from a repository's own `maelstrom test` commands. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { join, relative } from "node:path";
import {
  programsFor,
  withProgramFor,
} from "../../../../lib/commands/picking/programs.ts";
import { test } from "../../../support/permissions.ts";
import { GO, inFolder, PYTHON } from "../../../support/commands/folder.ts";

type Texts = Record<string, string>;
const NODE = `import sys\n${PYTHON}    sys.stdin.read()\n`;
const TWO = { "x.py": NODE, "y/z.py": NODE };
const ECHO = "maelstrom test -w echo --bin";
const IDS = "maelstrom test -w unique-ids --bin";
const FAST = "maelstrom test -w broadcast --node-count 25 --bin";

/** Checks the picks by challenge. "-" is none, and "*" marks a program that Gyre asks first. */
function check(
  files: Texts,
  expected: Texts,
  prepare?: (folder: string) => void,
) {
  // With a program for 6a, there is a table even if no command counts.
  const isEmpty = Object.values(expected).every((one) => one === "-");
  return inFolder(
    { ...files, ...isEmpty && { "txn.py": NODE } },
    async (folder) => {
      prepare?.(folder);
      const ids = Object.keys(expected);
      const { error } = console;
      console.error = () => {};
      const { picks } = await programsFor([...ids, "6a"], ["all"], folder)
        .finally(() => console.error = error);
      const texts = picks.slice(0, -1).map(({ program, stated, isForAll }) =>
        [
          ...Object.entries(stated?.env ?? {}).map((pair) => pair.join("=")),
          program
            ? relative(folder, program).replaceAll("\\", "/") || "."
            : "-",
          ...stated?.args ?? [],
        ].join(" ") + (isForAll ? "*" : "")
      );
      assertEquals(
        texts,
        Object.values(expected),
        JSON.stringify(files).slice(0, 500),
      );
    },
  );
}

test("commands are read from scripts, recipes and READMEs", async () => {
  for (
    const [name, text] of Object.entries({
      "test.sh":
        `D=\${D:-y}; cd "$D" && ${ECHO} \\\r\n "$(pwd)/z.py" "$@" 2>&1 | tee log`,
      "y/run.sh": `(cd ..; ls)\n${ECHO} "$(dirname "$0")/z.py"`,
      "Makefile":
        `D := y\na: $(D)/z.py\n\tcd ..\n\t@$(M) test -w echo --bin $<`,
      "justfile": `d := "y"\na:\n  ${ECHO} {{ d }}/z.py`,
      "Taskfile.yml": `tasks:\n  a:\n    cmds:\n      - ${ECHO} y/z.py`,
      "package.json": `{ "scripts": {\n  "a": "${ECHO} \\"y/z.py\\""\n} }`,
      "README.md": `Run \`${ECHO} /home/me/repo/y/z.py\` to see it.`,
    })
  ) await check({ ...TWO, [name]: text }, { 1: "y/z.py", 2: "y/z.py*" });
});

test("a command that needs more than plain variables is skipped", async () => {
  for (
    const text of [
      `${ECHO} x.py -- $1`,
      `MODE=$(cat mode) ${ECHO} x.py`,
      `B=x.py\nif [ -f a ]; then B=y/z.py; fi\n${ECHO} $B`,
      `B=x.py\ncase $1 in\na) B=y/z.py;;\nesac\n${ECHO} $B`,
      `# ${ECHO} x.py\necho ${ECHO} x.py`,
      `${ECHO} x.py \${`,
      `A=a\n${"A=$A$A$A$A\n".repeat(5000)}${ECHO} x.py -- $A`,
      `${ECHO} x.py${"\n".repeat(100_000)}`,
    ]
  ) await check({ ...TWO, "test.sh": text }, { 1: "-" });
});

test("a command is skipped if it depends on a feature of Make that Gyre doesn't model", async () => {
  const rule = `a:\n\t${ECHO} x.py -- $(MODE)\n`;
  const make = (text: string, pick: string) =>
    check({ ...TWO, Makefile: `MODE = one\n${text}` }, { 1: pick });
  for (
    const text of [
      "a: MODE = two",
      "a: export OTHER := two",
      "%: MODE = two",
      "c: MODE = two\nc: b\nb: a",
      "export MODE",
      "export",
      ".ONESHELL:",
      ".EXPORT_ALL_VARIABLES:",
      "-include local.mk",
      "MODE = two",
      "override MODE = two",
      "define MODE\ntwo\nendef",
      "ifdef CI\n\texport OTHER = two\nendif",
      "b:\n\t$(MAKE) a MODE=two",
      "b:\n\t$(eval MODE = two)",
    ]
  ) {
    await make(`${text}\n${rule}`, "-");
    await make(rule + text, "-");
  }
  await make(`ifdef CI\n${rule}endif`, "-");
  await make(`${rule}export OTHER = two`, "-");
  await make(`export OTHER = two\n${rule}`, "OTHER=two x.py one");
  for (
    const text of [
      ".PHONY: a b\nb: MODE = two",
      "a: ## MODE=two",
      "ifdef CI\nOTHER = two\nendif",
      "export PATH",
      "a: $(FILES:.c=.o)",
    ]
  ) await make(`${text}\n${rule}`, "x.py one");
});

test("Gyre says where it has skipped a challenge's command", () =>
  inFolder(
    {
      "x.py": NODE,
      Makefile: `a: M = 1\na:\n\t${ECHO} x.py -- $(M)\nb:\n\t${IDS} x.py -- 2`,
    },
    async (folder) => {
      let said = "";
      await withProgramFor(
        "1",
        folder,
        () => Promise.resolve(),
        (text) => said += text,
      );
      match(said, /^skipping the command in .*Makefile:3, /);
      const { picks } = await programsFor(["1"], ["all"], folder);
      assertEquals(picks, [{
        program: undefined,
        candidates: [join(folder, "x.py")],
      }]);
    },
  ));

test("a command can't name a program outside the repository", () =>
  inFolder({ "far.py": NODE }, (outside) => {
    const far = join(outside, "far.py");
    const files = { "test.sh": `${ECHO} ${far}\n${IDS} link.py` };
    return check(files, { 1: "-", 2: "-" }, (folder) => {
      if (Deno.build.os !== "windows") {
        Deno.symlinkSync(far, join(folder, "link.py"));
      }
    });
  }));

test("arguments and variables apply only to their workload", () =>
  check(
    {
      "main.go": GO,
      "test.sh":
        `go build -o n\nexport PATH=$PATH:. LD_PRELOAD=a.so NODE_OPTIONS=-r\nW=e ${ECHO} n\n${FAST} n -- gossip`,
    },
    { 1: "W=e .", 2: "-", "3a": ". gossip", "3e": ". gossip" },
  ));

test("a binary leads back to its source", async () => {
  const files = {
    ...TWO,
    "g/main.go": GO,
    "g/go.mod": "module example.com/gopher",
    "r/Cargo.toml": '[package]\nname = "crab"',
    "r/src/main.rs": "fn main() {}",
    "j/pom.xml": "",
    "j/src/main/java/A.java":
      "class A { public static void main(String[] a) {} }",
    "start":
      '#!/bin/sh\nexec java -jar "$(dirname "$0")/j/target/a.jar" one "$@"',
  };
  for (
    const [text, program] of Object.entries({
      [`go build -o out/n ./g\n${ECHO} out/n`]: "g",
      [`go build -tags one -o n ./g\n${ECHO} n`]: "-",
      [`${ECHO} ~/go/bin/gopher`]: "g",
      [`${ECHO} target/release/crab`]: "r",
      [`${ECHO} start -- two`]: "j one two",
    })
  ) await check({ ...files, "test.sh": text }, { 1: program });
});

test("a name in Cargo.toml may have single quotes", () =>
  check(
    {
      ...TWO,
      "r/Cargo.toml": "[package]\nname = 'crab' # not 'r'",
      "r/src/main.rs": "fn main() {}",
      "test.sh": `${ECHO} target/release/crab`,
    },
    { 1: "r" },
  ));

test("a Go binary is named after its module, without a major version from v2 on", async () => {
  const binaries = { v1: "v1", v2: "gopher", v10: "gopher", v2x: "v2x" };
  for (const [version, binary] of Object.entries(binaries)) {
    await check(
      {
        ...TWO,
        "g/main.go": GO,
        "g/go.mod": `module example.com/gopher/${version}`,
        "test.sh": `${ECHO} ~/go/bin/${binary}`,
      },
      { 1: "g" },
    );
  }
});

test("a target, or else the order, tells 3d from 3e", async () => {
  await check(
    { ...TWO, "test.sh": `${FAST} x.py\n${FAST} y/z.py` },
    { "3d": "x.py", "3e": "y/z.py" },
  );
  await check(
    { ...TWO, Makefile: `3e:\n\t${FAST} x.py\n3d:\n\t${FAST} y/z.py` },
    { "3d": "y/z.py", "3e": "x.py" },
  );
});

test("copied commands neither overrule names nor prove a solution", async () => {
  await check({ "x.py": NODE, "README.md": `${ECHO} x.py` }, { 1: "x.py*" });
  const text = `${ECHO} x.py\n${IDS} gone.py\n${FAST} x.py`;
  const files = { ...TWO, "ids.py": NODE, "broadcast.py": NODE };
  await check(
    { ...files, "README.md": text },
    { 1: "x.py*", 2: "ids.py", "3d": "broadcast.py" },
  );
  await check({ ...files, "test.sh": text }, { 1: "x.py", "3d": "x.py" });
  await check(
    { ...files, "test.sh": `${FAST} ids.py` },
    { "3d": "broadcast.py" },
  );
});

test("a single challenge uses the command, and says where it is", () =>
  inFolder(
    { ...TWO, "test.sh": `ls \\\n .\n${ECHO} x.py -- a` },
    async (folder) => {
      const said: string[] = [];
      const args = await withProgramFor(
        "1",
        folder,
        (_, stated) => Promise.resolve(stated?.args),
        (text) => said.push(text),
      );
      assertEquals(args, ["a"]);
      const [program, script] = [join(folder, "x.py"), join(folder, "test.sh")];
      assertEquals(said, [
        `the program for challenge 1 is ${program} a (${script}:3)`,
      ]);
    },
  ));

test("names decide without commands: generate, a variant, the only program", async () => {
  const files = { "generate.py": NODE, "echo.py": NODE, "echo_alt.py": NODE };
  await check(files, { 1: "echo.py", 2: "generate.py" });
  await check({ ...files, "ids.py": NODE }, { 2: "ids.py" });
  await check(
    { "3a.py": NODE, "build.rs": "fn main() {}" },
    { 1: "-", "3a": "3a.py", "3b": "-" },
  );
});

test("a wrapper may change to the top folder, and a script for nix-shell is no node", () =>
  check(
    {
      ...TWO,
      "Makefile": `first:\n\t${ECHO} scripts/one.sh`,
      "scripts/one.sh":
        '#!/bin/sh\nHERE="$(dirname "$0")"\ncd "$(dirname "$HERE")" || exit 1\nexec ./x.py echo',
      "bin/kafkanode": "#!/usr/bin/env nix-shell\n",
    },
    { 1: "x.py echo", "5a": "-" },
  ));
