/** The programs that are chosen in real folders, with all that Gyre says about them. */
import { join, relative } from "node:path";
import { assertEquals } from "@std/assert";
import {
  exactProgram,
  isProgramFolder,
  scriptIn,
} from "../../../lib/commands/picking/main_program.ts";
import {
  programsFor,
  withProgramFor,
} from "../../../lib/commands/picking/programs.ts";
import {
  commandFilesIn,
  readSmallFile,
} from "../../../lib/commands/picking/stated/files.ts";
import { readStatedCommands } from "../../../lib/commands/picking/stated/statements.ts";
import { NotOneProgram } from "../../../lib/tools/languages/shared/program_errors.ts";
import { folderWith, posixTest, touch } from "../../support/languages/fakes.ts";
import { GO } from "../../support/commands/folder.ts";
import { captureConsole, words } from "../helpers.ts";
import { checkTable, forAll } from "../../support/commands/check_table.ts";

const NODE = '#!/bin/sh\nimport sys\nif __name__ == "__main__":\n  sys.stdin\n';
const ECHO = "maelstrom test -w echo --bin";

/** Creates a folder with programs in Go and Python, and other empty files. */
function folderOf(names: string, others: Record<string, string> = {}) {
  const textOf = (name: string) =>
    name.endsWith(".go") ? GO : name.endsWith(".py") ? NODE : "";
  const files = words(names).map((name) => [name, textOf(name)]);
  return folderWith({ ...Object.fromEntries(files), ...others });
}

/** Returns the warnings, and then the program or the error. Only a folder with main.go is a program itself. */
async function chosen(id: string | undefined, folder: string) {
  const said: string[] = [];
  const prepare = (program: string) =>
    program === folder && !isProgramFolder(folder)
      ? Promise.reject(new NotOneProgram("not one program"))
      : Promise.resolve(program);
  const end = await withProgramFor(id, folder, prepare, (t) => said.push(t))
    .catch(({ message }) => message.split("\n")[0]);
  return [...said, end].join(" | ").replaceAll(`${folder}/`, "")
    .replaceAll(folder, "DIR");
}

posixTest(
  "picking: without a challenge, a folder needs one program that can be trusted",
  () =>
    checkTable((names) => chosen(undefined, folderOf(names)), {
      "": "not one program",
      "go.mod main.go echo.py": "DIR",
      "a.py": "the program is a.py | a.py",
      "echo.py": "the program is echo.py | echo.py",
      "test.py": "the program in DIR is unclear: name test.py if you mean it",
      "a.py b.py": "the program in DIR is unclear: name one of a.py, b.py",
    }),
);

posixTest(
  "picking: for a challenge, a folder's default program comes first, but others are named",
  () =>
    checkTable((names) => chosen("1", folderOf(names)), {
      "": "not one program",
      "go.mod main.go": "DIR",
      "go.mod main.go a/main.go": "DIR",
      "go.mod main.go echo/main.go":
        "this is the default program of DIR. For one that is named after challenge 1, use --bin echo | DIR",
      "go.mod main.go a/echo.py b/echo.py":
        "this is the default program of DIR. For one that is named after challenge 1, use --bin a/echo.py or b/echo.py | DIR",
      "go.mod echo/main.go a/main.go":
        "the program for challenge 1 is echo | echo",
      "go.mod a/main.go b/main.go":
        "no program in DIR is named after challenge 1: name one of a, b",
      "a/echo.py b/echo.py":
        "the program for challenge 1 is unclear: name one of a/echo.py, b/echo.py",
    }),
);

posixTest(
  "picking: gyre.json gets the exact program or script of a folder",
  async () => {
    const within =
      (find: (folder: string) => string | undefined) => (names: string) => {
        const folder = folderOf(names);
        const path = find(folder);
        return path && (relative(folder, path) || ".");
      };
    await checkTable(within(exactProgram), {
      "a.py": ".",
      "go.mod main.go a/main.go": ".",
      "go.mod main.go": ".",
      "go.mod a/main.go x/b.py": "a",
      "go.mod a/main.go b/main.go": ".",
    });
    await checkTable(within((folder) => scriptIn(folder, "1")), {
      "echo.py kafka.py": "echo.py",
      "go.mod echo.py": undefined,
      "echo.py kafka/main.go": undefined,
    });
  },
);

/** Returns each row of a table, with * if it may be unsolved and ~ for a guess. Then come the unused programs and the warnings. */
async function tableOf(named: string, folder: string) {
  using printed = captureConsole();
  const { picks, others } = await programsFor(
    ["1", "3a", "3b", "4"],
    words(named),
    folder,
  );
  const rows = picks.map(({ program = "-", isForAll, isGuess }) =>
    program + (isForAll ? "*" : "") + (isGuess ? "~" : "")
  );
  return [...rows, ...others.map((path) => `+${path}`), ...printed.lines]
    .join(" ").replaceAll(`${folder}/`, "").replaceAll(folder, "DIR");
}

posixTest(
  "picking: with all, the top program is a guess for challenges that have no part yet",
  () =>
    checkTable((line) => {
      const [named = "", names = ""] = line.split(" in ");
      return tableOf(named, folderOf(names));
    }, {
      "all in main.go 3a/main.go": "main.go*~ 3a - main.go*~ +main.go",
      "all 4 in main.go 3a/main.go": "main.go*~ 3a - - +main.go",
      "3a in main.go 3a/main.go": "- 3a - -",
      "all in main.go a/main.go": "DIR* DIR* DIR* DIR*",
      "all in echo.py": "echo.py - - -",
      "all 4 in echo.py": "echo.py - - echo.py*",
      "all in a.py": "a.py* a.py* a.py* a.py*",
      "all in echo.py kafka.py a.py": "echo.py - - - +a.py +kafka.py",
      "1 4 in echo.py kafka.py a.py": "echo.py - - -",
    }),
);

posixTest(
  "picking: a skipped command is mentioned once, and only if no other one is used",
  async () => {
    const skipped =
      `${ECHO} a.py -- $1\nmaelstrom test -w g-counter --bin a.py -- $1`;
    const table = (text: string) =>
      tableOf("all", folderOf("a.py b.py 3a.py", { "test.sh": text }));
    const warning = (line: number) =>
      `! gyre: skipping the command in test.sh:${line}, because only running it would tell its arguments and variables. If your program needs some, add --env NAME=VALUE or -- ARGUMENTS`;
    assertEquals(
      await table(skipped),
      `- 3a.py - - +a.py +b.py ${warning(1)}`,
    );
    assertEquals(
      await table(`${skipped}\n${ECHO} b.py -- x`),
      `b.py 3a.py - - +a.py ${warning(2)}`,
    );
  },
);

posixTest(
  "commands: only files with known names that mention a test are read",
  () => {
    const formats = {
      ...forAll(
        "Makefile GNUmakefile justfile .justfile Taskfile.yml taskfile.yaml package.json",
        "recipes",
      ),
      ...forAll("README readme.md", "prose"),
      ...forAll(
        "a.sh a.bash a.zsh run runner test-all older/a.sh bold/a.sh a.b/a.sh",
        "shell",
      ),
    };
    const ignored = [
      ...words(
        "xmakefile Makefile.bak xreadme readme.md.bak a.shx rerun run.py .git/a.sh",
      ),
      ...words(
        "node_modules vendor venv target dist store demo gyre old archive archived",
      )
        .map((name) => `${name}/a.sh`),
    ];
    const folder = folderWith({
      ...forAll(
        [...Object.keys(formats), ...ignored].join(" "),
        "--bin -w",
      ) as object,
      "long.sh": "--bin --workload",
      "no-bin.sh": "-w",
      "no-workload.sh": "--bin -wait",
    });
    assertEquals(
      Object.fromEntries(
        commandFilesIn(folder).map(({ name, format }) => [name, format]),
      ),
      { ...formats, "long.sh": "shell" },
    );
  },
);

posixTest(
  "commands: at most 100 files of up to 100 kB are read, and no links",
  () => {
    const many = Array.from({ length: 101 }, (_, i) => [`${i}.sh`, "--bin -w"]);
    assertEquals(
      commandFilesIn(folderWith(Object.fromEntries(many))).length,
      100,
    );
    const folder = folderWith({ a: "x".repeat(1e5), b: "x".repeat(1e5 + 1) });
    Deno.symlinkSync("a", join(folder, "link"));
    Deno.symlinkSync(folderWith({ a: "x" }), join(folder, "outside"));
    assertEquals(
      words("a b link outside/a missing").map((name) =>
        readSmallFile(folder, name).length
      ),
      [1e5, 0, 0, 0, 0],
    );
  },
);

const PROGRAMS = words(
  "a.py other.c go go/cmd/x one/n two/n crate crate/src/bin/tool.rs crate/src/bin/alias.rs web/src/app.ts jvm",
);

function repository() {
  const folder = folderWith({
    ...forAll(
      "a.py other.c one/n/main.go two/n/main.go go/cmd/x/main.go jvm/pom.xml",
      "",
    ) as object,
    ...forAll(
      "crate/src/bin/tool.rs crate/src/bin/alias.rs web/src/app.ts",
      "",
    ) as object,
    "go/go.mod": "// module wrong\nmodule example.com/gopher",
    "crate/Cargo.toml": [
      "[dependencies]",
      'name = "wrong" # src/bin/alias.rs',
      "[package]",
      'nickname = "wrong"',
      'name="crab"',
      "[[bin]]",
      'name = "renamed"',
      'path = "src/bin/alias.rs"',
    ].join("\n"),
    "text/gopher": "a text",
    "binary/gopher": "\0",
  });
  const found = PROGRAMS.map((name) => ({
    path: join(folder, name),
    kind: name.endsWith(".c") ? "foreign" as const : "program" as const,
  }));
  /** Returns the first command of a script, as a command line. */
  return async (text: string, name = "test.sh", wrapper = "") => {
    Deno.writeTextFileSync(join(folder, name), text.replace("TEST", ECHO));
    Deno.writeTextFileSync(join(folder, "start"), wrapper);
    const [command] = await readStatedCommands(folder, found, () => {});
    Deno.removeSync(join(folder, name));
    if (!command) return undefined;
    const { program, stated: { args, env = {} } } = command;
    const variables = Object.entries(env).map((pair) => pair.join("="));
    return [...variables, relative(folder, program), ...args].join(" ")
      .replaceAll(folder, "DIR");
  };
}

posixTest(
  "commands: a binary leads to its source by its build, its place, or its name",
  async () => {
    const read = repository();
    await checkTable(read, {
      "go build -o b one/n\ngo build -o b two/n\nTEST b\ngo build -o b go":
        "two/n",
      "go build -o b one/n; go build -o b two/n; TEST b": "two/n",
      "TEST b\ngo build -o b one/n\ngo build -o b two/n": "one/n",
      "go build -o b one/n/main.go\nTEST b": "one/n",
      "rustc -o b crate/src/main.rs\nTEST b": "crate",
      "go build -o gopher missing\nTEST gopher": undefined,
      "TEST jvm/build/install/a/bin/a": "jvm",
      "TEST jvm/build/libs/app.jar": "jvm",
      "TEST jvm/target/app.jar": "jvm",
      "TEST jvm/target/app.jar.bak": undefined,
      "TEST web/dist/app.js": "web/src/app.ts",
      "TEST web/build/app.js": "web/src/app.ts",
      "TEST web/dist/app.jsx": undefined,
      "TEST other.c": undefined,
      "TEST binary/gopher": "go",
      "TEST text/gopher": undefined,
      "TEST maelstrom/demo/gopher": undefined,
      "TEST out/x": "go/cmd/x",
      "TEST out/a": undefined,
      "TEST out/wrong": undefined,
      "TEST target/debug/crab": "crate",
      "TEST target/debug/tool": "crate/src/bin/tool.rs",
      "TEST target/debug/renamed": "crate/src/bin/alias.rs",
      "TEST target/debug/alias": undefined,
      "TEST ~/go/bin/n": undefined,
      "TEST two/target/debug/n": "two/n",
      "cd two\nTEST ~/go/bin/n": "two/n",
      "go install ./one/n\nTEST ~/go/bin/n\ngo install ./two/n": "one/n",
    });
    await checkTable((text) => read(text, "two/test.sh"), {
      "cd ..\nTEST ~/go/bin/n": "two/n",
      "go build -o b one/n\nTEST b": "one/n",
      "go build -o b .\nTEST b": undefined,
    });
  },
);

posixTest(
  "commands: variables of tools and runtimes are not passed on, but the program's own are",
  async () => {
    const ignored = [
      "PATH MY_HOME A_OPT A_OPTS A_OPTIONS CFLAGS http_proxy PYTHONX RUBYX PERLX PHPX RUSTX GOX",
      "MAELSTROM MAELSTROM_BIN MAELSTROM_DIR MAELSTROM_JAR",
      "ENV IFS PS4 SHELL ZDOTDIR PWD TMPDIR LANG CC NODE_ENV DEBUG LOGLEVEL LOG_LEVEL",
      "LD DYLD GLIBC BASH JAVA JDK JVM LEIN DENO BUN NPM TS TSX ESBUILD CARGO CGO GEM BUNDLE LUA ERL DOTNET CORECLR OPENSSL XDG GIT UV PIP LC GYRE"
        .replace(/\w+/g, "$&_X"),
    ].join(" ");
    const assign = (names: string) => names.replace(/\w+/g, "$&=1");
    const own = assign("GOSSIP PATHS OLD_X MAELSTROM_X DEBUGS A_DEBUG");
    const read = repository();
    assertEquals(
      await read(`${assign(ignored)} ${own} TEST a.py`),
      `${own} a.py`,
    );
    assertEquals(await read("A=$PWD/x TEST a.py -- $PWD"), "A=DIR/x a.py DIR");
  },
);

posixTest(
  "commands: a wrapper with one command is looked through, without its launchers",
  () => {
    const read = repository();
    return checkTable(
      (text) => read("A=1 TEST start -- two", "test.sh", text),
      {
        "#!/bin/bash\nset -e\nB=2 python3.12 -u a.py one $*\nexit":
          "A=1 B=2 a.py one two",
        "#!/bin/zsh\ngo run ./go one ${@}": "A=1 go one two",
        "#!/bin/sh\nnpx tsx ts-node node deno bun ruby java python a.py":
          "A=1 a.py",
        "#!/bin/sh\ngo run go": "A=1 go",
        "#!/bin/sh\nnodemon a.py": undefined,
        "#!/bin/sh\ncargo a.py": undefined,
        "#!/bin/sh\nmake\n./a.py": undefined,
        "#!/bin/fish\n./a.py": undefined,
        "#!/bin/shell\n./a.py": undefined,
        "# #!/bin/sh\n./a.py": undefined,
      },
    );
  },
);

posixTest(
  "picking: a build that is older than its source gives way to the source",
  async () => {
    const folder = folderWith({
      "tsconfig.json": "{}",
      "echo.js": "#!/bin/sh\nprocess.stdin.on('data', main);\nmain();",
      "echo.ts": "#!/bin/sh\nprocess.stdin.on('data', main);\nmain();",
    });
    const choice = "the program for challenge 1 is echo.js";
    assertEquals(await chosen("1", folder), `${choice} | echo.js`);
    touch(join(folder, "echo.ts"), 100);
    assertEquals(
      await chosen("1", folder),
      `${choice} | echo.js is out of date, so Gyre tests echo.ts | echo.ts`,
    );
  },
);
