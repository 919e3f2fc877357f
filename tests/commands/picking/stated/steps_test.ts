/** The reader of scripts, recipes and READMEs, without a repository. */
import { match } from "node:assert/strict";
import { assertEquals } from "@std/assert";
import { readBuild } from "../../../../lib/commands/picking/stated/builds.ts";
import type { Format } from "../../../../lib/commands/picking/stated/files.ts";
import { ROOT, UNKNOWN } from "../../../../lib/commands/picking/stated/line.ts";
import { findDoubts } from "../../../../lib/commands/picking/stated/make.ts";
import { splitLine } from "../../../../lib/commands/picking/stated/shell_words.ts";
import { stepReader } from "../../../../lib/commands/picking/stated/steps.ts";
import { readMaelstromTest } from "../../../../lib/commands/picking/stated/test_command.ts";
import { checkTable } from "../../../support/commands/check_table.ts";

const stepsIn = (text: string, format: Format = "shell", name = "run.sh") =>
  stepReader(splitLine)({ name, format, text });

/** Shows the repository as "R", and an unknown value as "?". */
const shown = (text: string) =>
  text.replaceAll(ROOT, "R").replaceAll(UNKNOWN, "?");

/** Returns the last command as "FOLDER: VARIABLES WORDS". */
function last(...file: Parameters<typeof stepsIn>): string {
  const { cwd, env, words } = stepsIn(...file).at(-1)!;
  return shown(
    [`${cwd}:`, ...Object.entries(env).map((pair) => pair.join("=")), ...words]
      .join(" "),
  );
}

function check(
  expected: Record<string, string>,
  format?: Format,
  name?: string,
) {
  const found = Object.keys(expected).map((
    text,
  ) => [text, last(text, format, name)]);
  assertEquals(Object.fromEntries(found), expected);
}

Deno.test("shell: only exported variables and a command's own reach its program", () => {
  check({
    "A=1; export B=2; C=3 x $A": "R: B=2 C=3 x 1",
    "A=1\nexport A\nx": "R: A=1 x",
    "local A=1; readonly B=2; time exec env C=3 x $A$B": "R: C=3 x 12",
    "A=1; A+=2; x $A": "R: x ?",
    "x ${A:-one} ${B=two} $C": "R: x one two ?",
    "A=1; B=1; C=1; read A; unset B; for C in 1; x $A $B $C": "R: x ? ? ?",
    "x $GOPATH $GOBIN": "R: x ~/go ~/go/bin",
  });
});

Deno.test("shell: cd changes the folder, up to the end of a subshell", () => {
  check({
    "cd a && cd -P b && x": "R/a/b: x",
    "cd a; cd b; cd -; x": "R/a: x",
    "pushd a; pushd b; popd; x": "R/a: x",
    "(cd a; export A=1); x": "R: x",
    "export A=1; (y); x": "R: A=1 x",
    "cd ~/a; x": "/~/a: x",
    "cd $A; x": "/?: x",
  });
});

Deno.test("shell: a variable that a branch sets is known only inside that branch", () => {
  check({
    "A=0; if y; then A=1; x $A": "R: x 1",
    "A=0; if [ y ]; then A=1; x $A": "R: x 1",
    "A=0; if y; then export A=1 B=1; else\nx $A": "R: A=0 x 0",
    "A=0; B=0; if y; then A=1; fi; x $A $B": "R: x ? 0",
    "A=0; while y; do A=1; done; x $A": "R: x ?",
    "A=0; case y in a) A=1;; b) x $A": "R: x 0",
    "A=0; case y in a) z; A=1;; esac; x $A": "R: x ?",
    "A=0; { A=1; }; x $A": "R: x ?",
    "A=0; if y; then\nif z; then A=1; fi; fi; x $A": "R: x ?",
    "A=0; [ y ] && A=1; test z && B=1; x $A $B": "R: x ? ?",
    "fi; x": "R: x",
  });
});

Deno.test("shell: a block may open right after then, else, do or a brace", () => {
  check({
    "A=0; if y; then if z; then w; fi; A=1; fi; x $A": "R: x ?",
    "A=0; if y; then A=1; if z; then w; fi; x $A": "R: x 1",
    "A=0; if y; then if z; then w; fi; A=1; else\nx $A": "R: x 0",
    "A=0; if y; then w; else if z; then w; fi; A=1; fi; x $A": "R: x ?",
    "A=0; while y; do case z in a) w;; esac; A=1; done; x $A": "R: x ?",
    "A=0; { if z; then w; fi; A=1; }; x $A": "R: x ?",
    "A=0; if y; then A=1; echo if; else\nx $A": "R: x 0",
  });
});

Deno.test("shell: redirections and comments are dropped, and patterns are unknown", () => {
  check({
    "x a 2>log <in b # c": "R: x a b",
    "x *.jar a?": "R: x ?.jar a?",
    "x a \\\n b\r": "R: x a b",
  });
  assertEquals(splitLine("x ${", () => "", "?"), []);
});

Deno.test("shell: only substitutions that name a known folder are resolved", () => {
  check(
    {
      'x $(dirname "$0") $(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)':
        "R/s: x R/s R/s",
      'A=/a/b; x $(dirname "$A") $(dirname ${A})': "R/s: x /a/b/.. /a/b/..",
      "x $(pwd) `pwd` $(shell pwd) $(go env GOPATH) $(shell go env GOPATH)":
        "R/s: x R/s R/s R/s ~/go ~/go",
      'x "$@" $* ${@} a': "R/s: x a",
      "x $(a $(b) c) `d e` f $(g": "R/s: x ? ? f ?",
    },
    "shell",
    "s/run.sh",
  );
});

Deno.test("shell: long values and many variables are given up", () => {
  assertEquals(last(`A=${"a".repeat(600)}\nA=$A$A\nx $A`), "R: x ?");
  assertEquals(last(`x ${"a".repeat(999)}`), "R: ?");
  const many = Array.from({ length: 200 }, (_, i) => `V${i}=${i}\n`).join("");
  assertEquals(last(`${many}V0=new\nx $V0 $V50 $V199`), "R: x new 50 ?");
});

Deno.test("prose: a command keeps its line, and the heading of its challenge", () => {
  const text =
    "# 3c\ncd a\n## Usage\nRun `x --bin y` now\n= Test 5b\n$ z \\\n  w\n  > v";
  const steps = stepsIn(text, "prose").filter(({ words }) => words[0] !== "=");
  assertEquals(
    steps.map(({ line, label, cwd, words }) =>
      shown(`${line} ${label} ${cwd} ${words}`)
    ),
    ["4 3c R x,--bin,y", "6 Test 5b R z,w", "8 Test 5b R v"],
  );
});

Deno.test("recipes: Make's variables are filled in, and each line has a shell of its own", () => {
  check(
    {
      "A := 'a' # note\nB ?= $(A)b\nt: p q\n\t@-x $(B) ${A} $@ $< $(CURDIR)":
        "R: x ab a t p R",
      "export A = 1\nt:\n\tx $$A $(C)": "R: A=1 x 1 ?",
      "t:\n\tcd a\n\tx": "R: x",
      "A != date\nt:\n\tx $(A)": "R: x ?",
    },
    "recipes",
    "Makefile",
  );
});

Deno.test("recipes: just, Task and npm have their own forms", () => {
  check(
    {
      'a := "1"\n@t:\n  x {{ a }} {{b}} {{justfile_directory()}}': "R: x 1 ? R",
      "t:\n  #!/bin/sh\n  cd a\n  x": "R/a: x",
      "t:\n  #!/bin/sh\n  cd a\nu:\n  cd b\n  x": "R: x",
    },
    "recipes",
    "justfile",
  );
  check(
    { "  a:b:\n    - cmd: x {{.CLI_ARGS}}\n    dir: y\n    - z": "R: x" },
    "recipes",
    "Taskfile.yml",
  );
  const labelOf = (text: string) =>
    stepsIn(text, "recipes").map(({ label, words }) => `${label}: ${words}`);
  assertEquals(labelOf("  a:b:\n    - x"), ["a:b: x"]);
  assertEquals(labelOf('  "test:3c": "x \\"a b\\"",'), ["test:3c: x,a b"]);
});

Deno.test("make: any definition but a single plain one is doubtful", () => {
  const doubtsFor = (text: string) => {
    const { variables, exported, lines } = findDoubts(
      text.split("\n").map((text, number) => ({ text, number })),
    );
    // Keywords such as "endif" count as variables, too, which does no harm.
    return [variables, exported, lines].map((set) =>
      [...set].join("").replace(/[a-z]/g, "")
    ).join(
      "|",
    );
  };
  const expected = {
    "A = 1\nexport B := 2": "|B|",
    "A = 1\nA += 2": "A||",
    "override A = 1\nprivate B = 1\nundefine C": "ABC||",
    "export A B # c": "AB|AB|",
    "ifdef X\n\tA = 1\nendif\nB = 1": "XA||01",
    "define A\nendef\nt:": "A||0",
    "t:\n\t$(MAKE) u A=1\n\tmake u BC=2\n\tx D=1": "ABC|ABC|",
    "t: A = 1\nt: u\nu: v\nv:\n\tx\nw:\n\ty": "||01234",
    "%.o: A = 1\nt:": "||01",
    "t: $(A=1)\n\tx": "||",
  };
  assertEquals(
    Object.fromEntries(
      Object.keys(expected).map((text) => [text, doubtsFor(text)]),
    ),
    expected,
  );
  for (
    const global of [
      "include x",
      "-include x",
      "sinclude x",
      "unexport A",
      "export",
      "export $(A)",
      ".ONESHELL:",
      ".EXPORT_ALL_VARIABLES:",
      ".RECIPEPREFIX = >",
      "x: ; $(eval A)",
    ]
  ) {
    match(doubtsFor(`t:\n${global}`), /\|01$/, global);
  }
});

Deno.test("make: a definition may have any operator, with any space before it", () => {
  for (
    const text of ["A=1", "A  = 1", "A\t?= 1", "A::=1", "A += 1", "A != x"]
  ) {
    const { exported } = findDoubts([{ text: `export ${text}`, number: 0 }]);
    assertEquals([...exported], ["A"], text);
  }
});

Deno.test("builds: the value of a flag is not the source", () => {
  const sources = {
    "rustc a.rs --edition 2021": "R/a.rs",
    "rustc a.rs --out-dir bin": "R/a.rs",
    "bun build a.ts --target node": "R/a.ts",
    "go build -mod vendor": "R",
  };
  for (const [command, source] of Object.entries(sources)) {
    assertEquals(shown(readBuild(stepsIn(command)[0]!)!.source), source);
  }
});

Deno.test("builds: the source is the last operand, unless options change the program", () => {
  const build = (text: string) => {
    const found = readBuild(stepsIn(text)[0]!);
    return found && shown(`${found.source} → ${found.output}`);
  };
  assertEquals(
    [
      "go build -o bin/a ./cmd/a",
      "go install",
      "go build -C d -v -o a",
      "rustc -C opt a.rs",
      "deno compile a.ts --output a",
      "bun build a.ts --outfile a",
      "go build -tags x .",
      "rustc --cfg x a.rs",
      "go test",
      "echo go build",
    ].map(build),
    [
      "R/cmd/a → R/bin/a",
      "R → undefined",
      "R/d → R/d/a",
      "R/a.rs → undefined",
      "R/a.ts → R/a",
      "R/a.ts → R/a",
      "/? → undefined",
      "/? → undefined",
      undefined,
      undefined,
    ],
  );
});

Deno.test("tests: the options of maelstrom test, and then the names around it, give the parts", () => {
  const parts = (options: string, label = "", start = "maelstrom test") =>
    readMaelstromTest({
      ...stepsIn(`${start} --bin x -w ${options}`)[0]!,
      label,
    })?.ids.join(" ");
  assertEquals(
    [
      "echo",
      "broadcast --node-count 1",
      "kafka --nodes a",
      "txn-rw-register --node-count 1",
      "broadcast",
      "broadcast --nemesis partition --node-count 19",
      "broadcast --node-count 20",
      "kafka",
      "txn-rw-register",
      "txn-rw-register --consistency-models read-uncommitted",
      "kafka -- 5c",
      "lin-kv",
      "echo two words",
    ].map((options) => parts(options)),
    [
      "1",
      "3a",
      "5a",
      "6a",
      "3b",
      "3c",
      "3d 3e",
      "5b 5c",
      "6c",
      "6b",
      "5c",
      undefined,
      undefined,
    ],
  );
  assertEquals(
    [
      parts("broadcast", "3e"),
      parts("kafka", "efficient"),
      parts("broadcast", "efficient"),
    ],
    ["3e", "5c", "3b"],
  );
  assertEquals(
    [
      "lein run test",
      "$M test",
      "java -jar Maelstrom-0.2.jar test",
      "echo maelstrom test",
      "printf maelstrom test",
      "go test",
      "maelstrom serve",
    ].map((start) => parts("echo", "", start)),
    ["1", "1", "1", undefined, undefined, undefined, undefined],
  );
  assertEquals(
    readMaelstromTest(stepsIn("maelstrom test a -w echo --bin x -- b c")[0]!)
      ?.args,
    ["a", "b", "c"],
  );
});

/** Returns each command of a file as "LABEL: WORDS". */
const labelled = (text: string, format: Format) =>
  stepsIn(text, format).map(({ label, words }) =>
    shown(`${label}: ${words.join(" ")}`)
  );

Deno.test("prose: a heading is a label, unless it only says how to run or test", () =>
  checkTable((line) => labelled(`# old\n${line}\nx`, "prose").at(-1), {
    "### 3c": "3c: x",
    "== 3c": "3c: x",
    "# Test 3c": "Test 3c: x",
    "# Rerun": "Rerun: x",
    "# Running it": "old: x",
    "# Tests": "old: x",
    "# Build": "old: x",
    "#3c": "old: x",
    "a # 3c": "old: x",
  }));

Deno.test("prose: a command may follow a prompt, and only a subsection starts a new shell", () => {
  check({
    "% x": "R: x",
    "  ❯ x": "R: x",
    "x % a": "R: x % a",
    "Use `y a` or `x --bin b` here": "R: x --bin b",
    "cd a\n# Title\nx": "R/a: x",
    "cd a\n### Part\nx": "R: x",
    "cd a\ny ##\nx": "R/a: x",
  }, "prose");
});

Deno.test("shell: a script's own folder is found in each usual spelling", () =>
  checkTable((text) => last(`x ${text}`, "shell", "s/run.sh"), {
    "$(dirname $0)": "R/s: x R/s",
    "$(dirname ${0})": "R/s: x R/s",
    '$(dirname "$BASH_SOURCE")': "R/s: x R/s",
    "$(cd $(dirname $0) && pwd)": "R/s: x R/s",
    '$( cd -- "$( dirname -- "$0" )" &> /dev/null && pwd )': "R/s: x R/s",
    "$(dirname $GOBIN)": "R/s: x ~/go/bin/..",
  }));

Deno.test("shell: only a test right before an assignment makes that uncertain", () => {
  check({
    "[[ y ]] && A=1; x $A": "R: x ?",
    "pytest && A=1; x $A": "R: x 1",
    "testing && A=1; x $A": "R: x 1",
    "[ y ]; z; A=1; x $A": "R: x 1",
  });
});

Deno.test("shell: a keyword counts only as a whole word", () => {
  check({
    "envoy a": "R: envoy a",
    "sudo a": "R: sudo a",
    "1A=1 x": "R: 1A=1 x",
    "A=0; { A=1; find; wifi; x $A": "R: x 1",
    "A=0; { A=1; elsewhere; orelse; x $A": "R: x 1",
    "A=0; { A=1; iffy; motif; }; A=2; }; x $A": "R: x 2",
    "A=0; if y; then A=1; elif z; then x $A": "R: x 0",
  });
});

Deno.test("recipes: a definition loses its comment and its quotes, and a second one is unknown", () => {
  check(
    {
      'A := "a b" # note\nt:\n  x "{{A}}"': "R: x a b",
      "A := a#b\nt:\n  x '{{A}}'": "R: x a#b",
      "A := 1\nA := 2\nt:\n  x {{A}}": "R: x ?",
      "export  my_a:=1\nt:\n  x": "R: my_a=1 x",
      "t:\n  A=1 x": "R: A=1 x",
    },
    "recipes",
    "justfile",
  );
});

Deno.test("recipes: a command's label is its target, or else its script in package.json", () =>
  checkTable((text) => labelled(text, "recipes"), {
    "x": [": x"],
    "bin/a-3c.o b: c\n\t+x": ["bin/a-3c.o: x"],
    "@t arg:\n  x a:b": ["t: x a:b"],
    "  t:\n    - cmd: x\n    cmds:\n      - y": ["t: x", "t: cmds:", "t: y"],
    "  t:\n    env:\n      - x": [],
    "  t:\n    - x dir: a": ["t: x dir: a"],
    '"a":"x"\n"b": "y",': ["a: x", "b: y"],
  }));

Deno.test("make: a block ends at its own end, and a feature counts only outside recipes and comments", () =>
  checkTable((text) => {
    const lines = text.split("|").map((text, number) => ({ text, number }));
    return [...findDoubts(lines).lines].join("");
  }, {
    "ifeq (a,b)| ifndef A|endif|t:| endif|u:": "0123",
    "ifneq (a,b)|endif": "0",
    "export  override define A|endef|t:": "0",
    "ifdefs:|\tifdef A|t:": "",
    "ifdef A|\tendif|endifs:": "012",
    "t:|  include a": "01",
    "t:|export # all": "01",
    "t:|u: ${eval A}": "01",
    "t:|\tinclude a|includes:|# $(eval A)|export A = 1": "",
    "$(T): A = 1|t:": "01",
    "t u:: A = 1|\tx|v:|u:": "013",
    "t: u # A = 1|t: ; A=1 x|A := b:c=d": "",
  }));

Deno.test("tests: a name narrows the parts down, and the target comes before the file, the arguments and the program", () => {
  const partsOf = (label: string, file: string, rest: string) => {
    const command = `maelstrom test -w kafka --bin ${rest}`;
    const [step] = stepsIn(command, "shell", file);
    return readMaelstromTest({ ...step!, label })?.ids.join(" ");
  };
  assertEquals(
    [
      partsOf("multi", "5c.sh", "x"),
      partsOf("", "5c.sh", "5b -- 5b"),
      partsOf("", "run.sh", "5b -- x 5c"),
      partsOf("", "run.sh", "5b"),
      partsOf("", "5a.sh", "x"),
      partsOf("5a", "run.sh", "x"),
    ],
    ["5b", "5c", "5c", "5b", "5b 5c", "5a"],
  );
});

Deno.test("tests: a command needs a program, and Maelstrom right before the word test", () =>
  checkTable((text) => readMaelstromTest(stepsIn(text)[0]!)?.bin, {
    "./maelstrom test -w echo --bin x": "x",
    "maelstrom test -w echo --bin x one-word": "x",
    "maelstrom test -w echo --bin x 1": undefined,
    "maelstrom test -w echo": undefined,
    "maelstrom test -w echo --bin": undefined,
    "maelstrom go test -w echo --bin x": undefined,
    "maelstrom -w echo --bin x maelstrom": undefined,
  }));
