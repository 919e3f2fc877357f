/** Programs behind the shims of version managers. Shell scripts take the place of the managers and interpreters. */
import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { join, relative } from "node:path";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { resolveProgram } from "../../../../lib/commands/program/program.ts";
import type { Variables } from "../../../../lib/tools/languages/runtime.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../../support/languages/fakes.ts";

const SYSTEM_PATH = "/usr/bin:/bin";
/** Answers any question as an interpreter does. */
const INTERPRETER = String.raw`#!/bin/sh
printf '\000%s\000' "$0"; env | tr '\n' '\000'`;
/** Selects the version in `.python-version`, and logs its calls. */
const MANAGER = String.raw`#!/bin/sh
echo "$*" | head -1 >> "$ROOT/calls"
VERSION=$(cat .python-version 2>/dev/null || echo usual)
export VERSION; unset REMOVED
eval "$HOOK"
exec "$ROOT/versions/$VERSION"`;
const shimOf = (manager: string) =>
  `#!/bin/sh\nprogram=python3\nexec ${manager} exec "$program" "$@"\n`;
const SCRIPT = "#!/usr/bin/env python3\n";

/** Installs pyenv with a project beside it, until the result is disposed of. */
function install(files: Record<string, string> = {}) {
  const root = Deno.realPathSync(folderWith({
    "shims/python3": shimOf("pyenv"),
    "bin/pyenv": MANAGER,
    "versions/usual": INTERPRETER,
    "versions/pinned": INTERPRETER,
    "project/node.py": SCRIPT,
    ...files,
  }));
  const at = (path: string) => join(root, path);
  // The first "python3" that is no shim must be no script, as in a real installation.
  symlinkSync("/bin/sh", at("bin/python3"));
  const variables = withVariables({
    ROOT: root,
    REMOVED: "1",
    PATH: [at("shims"), at("own"), at("bin"), SYSTEM_PATH].join(":"),
  });
  const resolve = (
    bin = "project/node.py",
    args: string[] = [],
    env?: Variables,
  ) => resolveProgram(at(bin), args, env);
  const calls = () =>
    existsSync(at("calls"))
      ? readFileSync(at("calls"), "utf8").trimEnd().split("\n").length
      : 0;
  return { ...variables, at, resolve, calls };
}

posixTest(
  "shims: a script starts with the manager's interpreter and variables",
  () => {
    using pyenv = install();
    const { bin, args, env, warning } = pyenv.resolve(undefined, ["a"], {
      OWN: "1",
    });
    assertEquals(
      [bin, args, warning],
      [
        pyenv.at("versions/usual"),
        [pyenv.at("project/node.py"), "a"],
        undefined,
      ],
    );
    // A shell drops this variable of `deno task`.
    const { "?": _, ...changed } = env ?? {};
    assertEquals(changed, { OWN: "1", VERSION: "usual", REMOVED: undefined });
  },
);

posixTest(
  "shims: the manager doesn't run again for another challenge or other arguments",
  () => {
    using pyenv = install();
    pyenv.resolve();
    const calls = pyenv.calls();
    assertEquals(pyenv.resolve(undefined, ["b"]).args.at(-1), "b");
    assertEquals(pyenv.calls(), calls);
  },
);

posixTest(
  "shims: the project's version applies, with a warning that Maelstrom misses it",
  () => {
    using pyenv = install({
      "project/.python-version": "pinned",
      "project/plain.py": "",
    });
    const pinned = pyenv.at("versions/pinned");
    const { bin, warning = "", forMaelstrom = "" } = pyenv.resolve();
    assertEquals(bin, pinned);
    assertStringIncludes(warning, pinned);
    assertStringIncludes(forMaelstrom, "PATH");

    const chosen = pyenv.resolve("project/plain.py");
    assertEquals([chosen.bin, chosen.env?.["VERSION"]], [pinned, "pinned"]);
    assertStringIncludes(chosen.forMaelstrom ?? "", "chmod +x");
    const named = pyenv.resolve("shims/python3", [
      "-u",
      pyenv.at("project/node.py"),
    ]);
    assertEquals([named.bin, named.args[0]], [pinned, "-u"]);
  },
);

posixTest(
  "shims: a project that selects the usual version gets no warning",
  () => {
    using pyenv = install({ "project/.python-version": "usual" });
    assertEquals(pyenv.resolve().warning, undefined);
  },
);

posixTest(
  "shims: a first line keeps its options and variables, unless systems differ in reading it",
  () => {
    const start = (line: string) => {
      using pyenv = install();
      const path = pyenv.at("project/node.py");
      Deno.writeTextFileSync(
        path,
        line.replace("SHIM", pyenv.at("shims/python3")),
      );
      const { bin, args, env } = pyenv.resolve();
      return bin === path ? "unchanged" : [args.slice(0, -1), env?.["A"]];
    };
    assertEquals(start("#!/usr/bin/env -S A=1 python3 -u -B"), [
      ["-u", "-B"],
      "1",
    ]);
    assertEquals(start("#!SHIM -u"), [["-u"], undefined]);
    for (
      const line of [
        "#!/usr/bin/env python3 -u",
        "#!SHIM -u -B",
        "#!/usr/bin/env -S python3 -W 'a b'",
        "#!/usr/bin/env -S -i python3",
        `#!/usr/bin/env -S PATH=${SYSTEM_PATH} python3`,
      ]
    ) assertEquals(start(line), "unchanged", line);
  },
);

posixTest(
  "shims: a manager that fails, prints or removes its interpreter stays in the command",
  () => {
    for (
      const hook of [
        "exit 1",
        '"$ROOT/versions/usual"; exit 1',
        "echo news",
        '"$ROOT/versions/usual"; echo news; exit',
        '"$ROOT/versions/usual"; rm "$ROOT/versions/usual"; exit',
        "export PYTHONCOERCECLOCALE=warn",
      ]
    ) {
      using pyenv = install();
      const { bin, env } = pyenv.resolve(undefined, [], { HOOK: hook });
      assertEquals(
        [bin, env],
        [pyenv.at("project/node.py"), { HOOK: hook }],
        hook,
      );
    }
  },
);

posixTest("shims: a user's wrapper is never skipped, and not even run", () => {
  const work = '#!/bin/sh\nmkdir data\nexec python3 "$@"\n';
  const afterManager = shimOf("pyenv").replace("exec pyenv", "pyenv") +
    "rm data\n";
  for (const text of [work, afterManager]) {
    using pyenv = install({ "shims/python3": text });
    assertEquals(
      [pyenv.resolve().bin, pyenv.calls()],
      [pyenv.at("project/node.py"), 0],
    );
  }
  using pyenv = install({
    "project/run": work,
    "project/python3": shimOf("pyenv"),
  });
  for (const wrapper of ["project/run", "project/python3"]) {
    assertEquals(
      [pyenv.resolve(wrapper).bin, pyenv.calls()],
      [pyenv.at(wrapper), 0],
    );
  }
});

posixTest("shims: a wrapper that the manager starts is not skipped", () => {
  using pyenv = install({ "own/python3": "#!/bin/sh\n" });
  assertEquals(pyenv.resolve().bin, pyenv.at("project/node.py"));
});

posixTest(
  "shims: those of asdf, mise and Volta are skipped for each interpreter",
  () => {
    const interpreters = {
      python3: "a.py",
      node: "a.js",
      bun: "a.js",
      ruby: "a.rb",
    };
    for (const [name, script] of Object.entries(interpreters)) {
      for (const manager of ["asdf", "mise", "volta-shim"]) {
        using setUp = install({
          [`bin/${manager}`]: MANAGER,
          [`shims/${name}`]: shimOf(manager),
          [script]: `#!/usr/bin/env ${name}\n`,
        });
        if (name !== "python3") symlinkSync("/bin/sh", setUp.at(`bin/${name}`));
        if (manager !== "asdf") {
          Deno.removeSync(setUp.at(`shims/${name}`));
          symlinkSync(setUp.at(`bin/${manager}`), setUp.at(`shims/${name}`));
        }
        assertEquals(
          setUp.resolve(script).bin,
          setUp.at("versions/usual"),
          `${manager} ${name}`,
        );
      }
    }
  },
);

/** Installs uv as a shim, because any other script of that name is a wrapper. */
function installUv(files: Record<string, string> = {}) {
  const uv = install({ "shims/uv": shimOf("pyenv"), ...files });
  symlinkSync("/bin/sh", uv.at("bin/python"));
  return uv;
}

posixTest(
  "uv: a script starts with the Python that uv would run it with",
  () => {
    using uv = installUv({
      "project/node": "#!/usr/bin/env -S uv run --script\n",
    });
    const script = uv.at("project/node.py");
    const python = uv.at("versions/usual");
    const start = (...args: string[]) => {
      const program = resolveProgram("uv", args, { PYTHONPATH: "/own" });
      assertEquals(
        [program.bin, program.env?.["PYTHONPATH"]],
        [python, "/own"],
      );
      return program.args;
    };
    assertEquals(start("run", relative(".", script), "-m"), [script, "-m"]);
    assertEquals(
      start("-q", "run", "--python", "3.15", "python", "-u", script),
      ["-u", script],
    );
    const { bin, args } = uv.resolve("project/node", ["a"]);
    assertEquals([bin, args], [python, [uv.at("project/node"), "a"]]);
  },
);

posixTest("uv: it isn't asked about a command that it must run itself", () => {
  using uv = installUv({ "run.sh": "#!/bin/sh\n", "own/uv": "#!/bin/sh\n" });
  const script = uv.at("project/node.py");
  for (
    const args of [
      ["tool", script],
      ["run", uv.at("run.sh"), script],
      ["run", "python", "-I", script],
      ["run", "--env-file=.env", script],
      ["run", "-m", script],
      ["run", "missing.py"],
    ]
  ) assertEquals(uv.resolve("shims/uv", args).args, args);
  uv.resolve("shims/uv", ["run", script], { UV_ENV_FILE: ".env" });
  uv.resolve("shims/uv", ["run", script], { UV_WORKING_DIR: "/" });
  assertEquals(uv.resolve("own/uv", ["run", script]).bin, uv.at("own/uv"));
  assertEquals(uv.calls(), 0);
});
