/** The projects of scripts, and the commands that start them. No real interpreter runs. */
import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { join, relative } from "node:path";
import { staleBuildOf } from "../../../../lib/tools/languages/javascript/compiled.ts";
import { launch } from "../../../../lib/tools/languages/javascript/launch.ts";
import { findNeeds } from "../../../../lib/tools/languages/javascript/needs.ts";
import { observer } from "../../../../lib/tools/languages/javascript/observer.ts";
import { probe } from "../../../../lib/tools/languages/javascript/probe.ts";
import {
  projectOf,
  projects,
} from "../../../../lib/tools/languages/javascript/project.ts";
import {
  parseCommand,
  wordsOfFlag,
} from "../../../../lib/tools/languages/javascript/start_script.ts";
import { flagsForCache } from "../../../../lib/tools/languages/javascript/trials.ts";
import { withPermissions } from "../../../../lib/tools/languages/javascript/wrappers.ts";
import {
  UnbuiltProgram,
  UnreadyProgram,
} from "../../../../lib/tools/languages/shared/program_errors.ts";
import {
  folderWith,
  posixTest,
  touch,
  withVariables,
} from "../../../support/languages/fakes.ts";

const TSX = {
  "node_modules/tsx/dist/loader.mjs": "",
  "node_modules/tsx/package.json": "",
};
const TS_NODE = {
  "node_modules/ts-node/dist/bin.js": "",
  "node_modules/ts-node/package.json": "",
};
const DENO = "deno run -A --unstable-sloppy-imports";

function manifest(fields: object) {
  return { "package.json": JSON.stringify(fields) };
}

function dependingOn(name: string, fields = {}) {
  return manifest({ devDependencies: { [name]: "1" }, ...fields });
}

/** The interpreters are in the project's folder. Unless `files` has one, its trial starts fail at once. */
function launched(
  name: string,
  files: Record<string, string>,
  { installed = "node deno", named = "", isStartable = false } = {},
) {
  const folder = folderWith({ [name]: "", ...files });
  const result = launch({
    path: join(folder, name),
    named: named ? named.split(" ") : [],
    isStartable,
    locate: (tool) =>
      installed.split(" ").includes(tool) ? join(folder, tool) : undefined,
  });
  const command = result &&
    [result.bin, ...result.args].join(" ").replaceAll("file://", "").replaceAll(
      `${folder}/`,
      "",
    ).replaceAll("node_modules/", "");
  return { ...result, command, folder };
}

posixTest(
  "a start command loses its launchers and watchers, and its files become absolute",
  () => {
    const folder = folderWith({ "a.ts": "", ".env": "", plain: "" });
    assertEquals(
      parseCommand(
        "x && npx cross-env A=b=c E=.env ./bin/tsx watch --inspect=1 --env-file .env -x a.js plain .env",
        folder,
      ),
      {
        runner: "tsx",
        flags: [["--env-file", `${folder}/.env`], ["-x", undefined]],
        env: { A: "b=c", E: `${folder}/.env` },
        file: `${folder}/a.ts`,
        args: ["plain", `${folder}/.env`],
      },
    );
    assertEquals(
      parseCommand("NODE_OPTIONS=-x deno run -r -c c a", folder)!.flags,
      [["-r", undefined], ["-c", "c"]],
    );
    assertEquals(
      ["", "A=1", "python a", "node a | b"].map((text) =>
        parseCommand(text, folder)
      ),
      [undefined, undefined, undefined, undefined],
    );
    assertEquals(
      ([["-x"], ["-r", "a"], ["--env-file", "a"], ["--y", "a"]] as const)
        .flatMap(wordsOfFlag),
      ["-x", "-r", "a", "--env-file=a", "--y=a"],
    );
  },
);

Deno.test("any comment may follow a trailing comma in a manifest", () => {
  for (const comment of ["/* c */", "// c\n", "// c\r\n"]) {
    const folder = folderWith({
      "deno.jsonc": `{ "tasks": { "a": "//,}", ${comment} } }`,
    });
    assertEquals(projectOf(join(folder, "a.ts")).scripts, { a: "//,}" });
  }
});

Deno.test("a launcher's flag with a value is not a variable", () => {
  const command = parseCommand("A=1 npx --package=tsx tsx a", folderWith({}));
  assertEquals(command?.env, { A: "1" });
});

posixTest(
  "a script needs a runtime only if it uses that without a check",
  () => {
    const needs = (text: string) => {
      const { deno, bun, commonJs } = findNeeds(
        join(
          folderWith({ "a.js": 'import "./b";', "b/index.js": text }),
          "a.js",
        ),
      );
      return [deno && "deno", bun && "bun", commonJs && "commonJs"].filter(
        Boolean,
      ).join();
    };
    assertEquals(
      [
        'import "jsr:a"',
        "Deno.exit()",
        'import "bun"',
        "Bun.stdin",
        "__dirname",
      ].map(needs),
      ["deno", "deno", "bun", "bun", "commonJs"],
    );
    assertEquals(
      ["typeof Deno; Deno.exit()", "// Bun.stdin", "import.meta; __dirname"]
        .map(needs),
      ["", "", ""],
    );
    const text =
      'import "@s/a/x";\nconst b = require("b/y");\nimport "b";\nimport type T from "t";';
    assertEquals(
      findNeeds(join(folderWith({ "a.js": text }), "a.js")).packages,
      [
        "@s/a",
        "b",
      ],
    );
  },
);

posixTest(
  "a project has the packages and the lock file of its workspace",
  () => {
    const folder = folderWith({
      ...manifest({ dependencies: { stranger: "1" } }),
      "w/package.json": '{"workspaces": [], "dependencies": {"shared": "1"}}',
      "w/yarn.lock": "",
      "w/p/package.json":
        '{"type": "module", "devDependencies": {"own": "1"}, "scripts": {"a": "npm", "b": "bun"}}',
      "w/p/deno.jsonc": '{/* c */ "tasks": {"a": {"command": "x//y"},}}',
    });
    assertEquals(projectOf(join(folder, "w/p/src/a.ts")), {
      folder: join(folder, "w/p"),
      scriptFolder: join(folder, "w/p/src"),
      hasDenoJson: true,
      hasPackageJson: true,
      manager: "yarn",
      packages: ["own", "shared"],
      isModule: true,
      scripts: { a: "x//y", b: "bun" },
    });
    const manager = (files: Record<string, string>) =>
      projectOf(join(folderWith(files), "a.ts")).manager;
    assertEquals(
      [
        dependingOn("@types/bun"),
        manifest({ scripts: { a: "bun a" } }),
        dependingOn("bundle"),
      ].map(manager),
      ["bun", "bun", "npm"],
    );
  },
);

posixTest(
  "a project's programs come from the first field that names an existing script",
  () => {
    const programs = (fields: object) => {
      const folder = folderWith({
        ...manifest(fields),
        "a.js": "",
        "src/b.ts": "",
      });
      return projects.programsOf(folder).map((path) => relative(folder, path));
    };
    assertEquals(programs({ scripts: { start: "node a" }, bin: "dist/b.js" }), [
      "a.js",
    ]);
    assertEquals(
      programs({
        bin: "gone.js",
        exports: { ".": [{ import: "./dist/b.js" }, null] },
      }),
      ["src/b.ts"],
    );
    assertEquals(programs({ scripts: { dev: "nodemon\ta.js" } }), ["a.js"]);
    assertEquals(programs({}), []);
  },
);

posixTest("a script gets the runner that its project is written for", () => {
  const cases: [string, Record<string, string>, string][] = [
    ["a.js", {}, "node a.js"],
    ["a.ts", {}, `${DENO} a.ts`],
    ["a.js", { "deno.json": "" }, `${DENO} a.js`],
    ["a.js", { "deno.json": "", ...manifest({}) }, "node a.js"],
    ["a.js", { "deno.json": "", "a.js": "__dirname" }, "node a.js"],
    [
      "a.ts",
      manifest({ scripts: { start: "deno run -R --unstable-kv a.ts" } }),
      `${DENO} --unstable-kv a.ts`,
    ],
    ["a.ts", {
      ...TSX,
      ...manifest({ scripts: { start: "tsx --no-cache -x a.ts" } }),
    }, "node --import tsx/dist/loader.mjs -x a.ts"],
    [
      "a.ts",
      { ...TS_NODE, ...dependingOn("ts-node") },
      "node ts-node/dist/bin.js --transpile-only a.ts",
    ],
    ["a.ts", {
      ...TS_NODE,
      ...dependingOn("ts-node", { scripts: { build: "tsc" } }),
    }, `${DENO} a.ts`],
    ["a.ts", {
      ...TS_NODE,
      "b.js": "",
      ...manifest({
        type: "module",
        scripts: { start: "ts-node --esm -r b.js a.ts" },
      }),
    }, "node --no-warnings --loader ts-node/esm.mjs -r b.js a.ts"],
    ["a.ts", {
      "loader.js": "",
      ...manifest({ scripts: { start: "node --import loader.js a.ts" } }),
    }, "node --import loader.js a.ts"],
  ];
  assertEquals(
    cases.map(([name, files]) => launched(name, files).command),
    cases.map(([, , command]) => command),
  );
  const { command, firstLine, substitute } = launched(
    "a.ts",
    { "bun.lock": "", ...TSX },
    { installed: "bun" },
  );
  assertEquals(
    [command, firstLine, substitute],
    ["bun a.ts", ["bun"], undefined],
  );
});

posixTest(
  "a substitute for a runner comes with the command that installs the real one",
  () => {
    const caveat = (files: Record<string, string>, installed = "node deno") => {
      const { substitute } = launched("a.ts", files, { installed });
      return substitute &&
        [substitute.used, substitute.wanted, substitute.step.split("\n  ")[1]];
    };
    assertEquals(caveat(dependingOn("ts-node")), [
      "deno",
      "ts-node",
      "npm install",
    ]);
    assertEquals(caveat({ "tsconfig.json": "" }), [
      "deno",
      "tsx",
      "npm add -D tsx",
    ]);
    assertEquals(caveat({ "bun.lock": "", ...TSX }), [
      "tsx",
      "bun",
      "npm install --global bun",
    ]);
    assertEquals(caveat({ "tsconfig.json": "", ...TS_NODE }, "node"), [
      "ts-node",
      "tsx",
      "npm add -D tsx",
    ]);
    assertEquals(
      [caveat({}), caveat({ "tsconfig.json": "", ...TSX })],
      [undefined, undefined],
    );
    assertThrows(
      () => caveat({ "a.ts": "__dirname" }),
      UnreadyProgram,
      "needs tsx",
    );
    assertThrows(
      () => caveat({ "a.ts": 'import "x";', ...dependingOn("x") }, "node"),
      UnreadyProgram,
      "needs the package x",
    );
    assertThrows(
      () => caveat({ "a.ts": "Bun.stdin" }),
      UnreadyProgram,
      "npm install --global bun",
    );
  },
);

posixTest(
  "other scripts of a project lend their variables only if they are the only one for the file",
  () => {
    const start = (scripts: object) => {
      const { env, defaultArgs, firstLine } = launched(
        "a.js",
        manifest({ scripts }),
      );
      return [env!["A"], defaultArgs, firstLine];
    };
    assertEquals(start({ start: "node a.js x" }), [
      undefined,
      ["x"],
      undefined,
    ]);
    assertEquals(start({ test: "node --test a.js", one: "A=1 node a.js x" }), [
      "1",
      [],
      undefined,
    ]);
    assertEquals(start({ one: "A=1 node a.js", two: "A=2 node a.js" }), [
      undefined,
      [],
      ["node"],
    ]);
    const { env, folder } = launched("a.ts", { ...TSX, "tsconfig.json": "" });
    const config = `${folder}/tsconfig.json`;
    assertEquals(env, {
      TSX_TSCONFIG_PATH: config,
      TS_NODE_PROJECT: config,
      TS_NODE_TRANSPILE_ONLY: "true",
      DOTENV_CONFIG_PATH: `${folder}/.env`,
    });
  },
);

posixTest("a first line counts if it can start the script as it is", () => {
  const command = (named: string, isStartable = false, files = {}) =>
    launched("a.js", files, { named, isStartable }).command;
  assertEquals(
    [
      command("/missing/node -x"),
      command("deno"),
      command("deno run"),
      command("gone"),
    ],
    ["node -x a.js", `${DENO} a.js`, "deno run a.js", "node a.js"],
  );
  assertEquals(command("node", true), undefined);
  assertEquals(command("/bin/sh", true), undefined);
  assertThrows(() => command("gone", true), UnreadyProgram, "needs gone");
  assertEquals(
    command("node", true, manifest({ scripts: { start: "node -x a.js" } })),
    "node -x a.js",
  );
  assertEquals(
    command("npx tsx", true, TSX),
    "node --import tsx/dist/loader.mjs a.js",
  );
});

posixTest(
  "a package counts as missing only if the interpreter fails to load it, and never for a first line with Bun",
  () => {
    const fails = '#!/bin/sh\necho "error: no pkg" >&2\nexit 1';
    const files = {
      ...dependingOn("pkg"),
      "a.js": 'import "pkg";',
      node: fails,
      bun: fails,
      deno: fails,
    };
    const installed = "node bun deno";
    for (const named of ["", "node -x", "deno"]) {
      assertThrows(
        () => launched("a.js", files, { installed, named }),
        UnreadyProgram,
        "needs the package pkg",
      );
    }
    assertThrows(
      () => launched("a.js", { ...files, "bun.lock": "" }, { installed }),
      UnreadyProgram,
      "bun install",
    );
    assertEquals(
      launched("a.js", files, { installed, named: "bun" }).command,
      "bun a.js",
    );
    assertEquals(
      launched("a.js", { ...files, node: "#!/bin/sh\necho pkg >&2" }).command,
      "node a.js",
    );
    assertEquals(
      launched("a.js", { ...files, "node_modules/pkg/package.json": "" })
        .command,
      "node a.js",
    );
  },
);

posixTest(
  "a script that Deno can't load is refused, or goes to tsx if its project is for Node.js",
  () => {
    const deno = '#!/bin/sh\nprintf "Download x\\nerror: bad\\n" >&2\nexit 1';
    assertEquals(
      assertThrows(() => launched("a.ts", { deno }), UnbuiltProgram).output,
      "error: bad",
    );
    assertThrows(
      () => launched("a.ts", { deno, "tsconfig.json": "" }),
      UnreadyProgram,
      "needs tsx",
    );
    assertEquals(
      launched("a.ts", {
        deno: deno.replace("\n", '\n[ "$1" = run ] && exit\n'),
      }).interpreter,
      "deno",
    );
  },
);

posixTest(
  "Node.js is asked whether it strips types, and where a preloaded package is",
  () => {
    const command = (start: string, script: string) =>
      launched("a.ts", {
        ...dependingOn("pkg", { scripts: { start } }),
        node: `#!/bin/sh\n${script}`,
      }).command;
    assertEquals(
      [command("node a.ts", "echo strip"), command("node a.ts", "echo false")],
      ["node a.ts", `${DENO} a.ts`],
    );
    assertEquals(
      command("node --import pkg a.ts", 'echo "/$1"'),
      "node --import /--input-type=module a.ts",
    );
    assertEquals(
      command("node --import other a.ts", "exit 1"),
      "node --import other a.ts",
    );
    assertEquals(command("node --import tsx a.ts", "exit 1"), `${DENO} a.ts`);
    assertThrows(
      () => command("node -r pkg/register a.ts", "exit 1"),
      UnreadyProgram,
      "needs the package pkg/register",
    );
  },
);

posixTest(
  "a module that only exports its node gets a preload that serves it",
  () => {
    const files = {
      "a.js": "export function setUp(node) {}",
      "node_modules/@gyre/node/dist/npm/stdio.js": "",
    };
    const { args, firstLine, folder } = launched("a.js", files);
    assertEquals(
      [args!.length, args![1], firstLine],
      [2, `${folder}/a.js`, undefined],
    );
    for (const name of Object.keys(files)) {
      assertStringIncludes(
        decodeURIComponent(args![0]!),
        `${folder}/${name}`,
      );
    }
    assertEquals(
      launched("a.js", { "a.js": `${files["a.js"]}\nrun(setUp)` }).command,
      "node a.js",
    );
  },
);

posixTest(
  "JavaScript is stale if its source, or a module in its bundle, is newer",
  () => {
    const step = (
      files: Record<string, string>,
      edited: string,
      script = "dist/a.js",
    ) => {
      const folder = folderWith({
        "dist/a.js": "",
        "src/a.ts": 'import "./b";',
        "src/b.ts": "",
        ...files,
      });
      touch(join(folder, edited), 1);
      return staleBuildOf(join(folder, script))?.step.split("\n  ").at(-1);
    };
    const npm = manifest({ scripts: { build: "tsc" } });
    assertEquals(step(npm, "src/b.ts"), "npm run build");
    assertEquals(
      step({ "deno.json": '{"tasks": {"build": "x"}}' }, "src/a.ts"),
      "deno task build",
    );
    assertEquals(step({ ...npm, "dist/b.js": "" }, "src/b.ts"), undefined);
    assertEquals(
      step(
        { ...npm, "dist/a.js": 'require("./b")', "dist/b.js": "" },
        "src/b.ts",
      ),
      "npm run build",
    );
    const beside = (compilerOptions: object) =>
      step(
        {
          "tsconfig.json": JSON.stringify({ compilerOptions }),
          "c.mjs": "",
          "c.ts": "",
        },
        "c.ts",
        "c.mjs",
      );
    assertEquals([{}, { noEmit: true }, { outDir: "lib" }].map(beside), [
      "Build it again",
      undefined,
      undefined,
    ]);
  },
);

Deno.test("deno cache gets only the flags that concern imports", () => {
  assertEquals(
    flagsForCache([
      "run",
      "-qA",
      "--config",
      "c",
      "--allow-net",
      "--seed",
      "1",
      "--frozen",
      "run",
    ]),
    ["--allow-import", "--config", "c", "--frozen"],
  );
});

Deno.test("on Windows, Deno gets the permissions that the node hasn't chosen", () => {
  const added = (line: string) =>
    withPermissions(line.split(" "), { read: "r", write: "a,b", env: "E" })
      .join(" ");
  assertEquals(
    ["run a", "run -RS --allow-env a", "run -A a", "task a"].map(added),
    [
      "run --allow-sys --allow-read=r --allow-env=E a",
      "run -RS --allow-env a",
      "run -A a",
      "task a",
    ],
  );
});

posixTest(
  "the probe and the observer are loaded first, through wrappers for the interpreters in the PATH",
  () => {
    const program = {
      bin: "/bin/node",
      args: ["a"],
      source: undefined,
      isStuck: true,
    };
    const [bin, folder, other] = [
      folderWith({ deno: "" }),
      folderWith(),
      folderWith(),
    ];
    {
      using _ = withVariables({ PATH: bin });
      const env = probe.install!(folder, program)({
        PATH: "/p",
        NODE_OPTIONS: "-x",
      });
      assertEquals(
        [env["PATH"], env["NODE_OPTIONS"]],
        [`${folder}/deno:/p`, `--require "${folder}/gyre_probe.cjs" -x`],
      );
      assertEquals(
        env["DENO_V8_FLAGS"]!.split(",").at(-1),
        "--no-lazy-feedback-allocation",
      );
      assertStringIncludes(
        Deno.readTextFileSync(`${folder}/gyre_probe.cjs`),
        `"${folder}/requests"`,
      );
    }
    assertEquals(probe.wrap!(folder, program), {
      bin: `${folder}/bin/node`,
      args: ["a"],
    });
    assertEquals(
      probe.wrap!(folder, { ...program, bin: "/bin/python" }),
      undefined,
    );
    using _ = withVariables({ PATH: other });
    assertEquals(observer.install!(other, program)({}), {
      NODE_OPTIONS: `--require "${other}/gyre_observer/main.cjs"`,
    });
    assertStringIncludes(
      Deno.readTextFileSync(`${other}/gyre_observer/main.cjs`),
      '{"isStuck":true,"maxRecorded":100000000}',
    );
  },
);

posixTest("an optional value of Deno's flag stays attached to it", () => {
  const project = manifest({ scripts: { start: "deno run -r=x a.ts" } });
  assertEquals(launched("a.ts", project).command, `${DENO} -r=x a.ts`);
});
