/**
 * `deno task check`: type checks all code with TypeScript's native compiler, which takes a
 * tenth of the time of `deno check`. That compiler knows nothing of Deno, so it gets a copy
 * of the code in the form of an npm project.
 */
import { Buffer } from "node:buffer";
import { fileURLToPath } from "node:url";
import config from "../deno.json" with { type: "json" };
import manifest from "../package.json" with { type: "json" };
import {
  type Files,
  readFiles,
  writeFiles,
} from "../lib/tools/process/files.ts";
import { readTask } from "./options.ts";

const root = fileURLToPath(new URL("../", import.meta.url));
const SOURCES = [
  "bench",
  "examples",
  "lib",
  "main.ts",
  "playground",
  "scripts",
  "tests",
];
const CODE_FILE = /\.(tsx?|[cm]?js|json)$/;
/** Matches the specifier of a package, and captures its name, its version and the subpath. */
const NPM_SPECIFIER = /"npm:(@?[\w/.-]+)@(\d[^/"]*)([^"]*)"/g;
/** Matches an import of a package. */
const NPM_IMPORT = RegExp(
  `(?<=from |import\\(\\s*)${NPM_SPECIFIER.source}`,
  "g",
);
/** Matches the query with which a test loads another instance of a module. */
const QUERY = /(?<=\.ts)\?\w+(?=")/g;

const TOOLS = {
  "typescript-native": "npm:typescript@7.1.2",
  "@types/upng-js": "2.1.5",
  "@types/node": "26.6.13",
};
const COMPILER = "node_modules/typescript-native/bin/tsc";

/** Deno's options, where they differ from the compiler's defaults. */
const DENO_OPTIONS = {
  allowImportingTsExtensions: true,
  allowJs: true,
  module: "preserve",
  moduleDetection: "force",
  noEmit: true,
  skipLibCheck: true,
  target: "esnext",
  types: ["node"],
  paths: {
    // A stand-in rejects all code that its package rejects.
    "@std/assert": ["./scripts/standins/assert.ts"],
    "@std/streams/text-line-stream": ["./lib/core/stdio/text_line_stream.ts"],
    ...Object.fromEntries(
      Object.entries(config.exports)
        .map(([subpath, path]) => [config.name + subpath.slice(1), [path]]),
    ),
  },
};
const FOR_BROWSERS = {
  lib: ["dom", "esnext"],
  jsx: "react-jsx",
  jsxImportSource: "preact",
};
/** The compiler's projects: one for each `deno.json` of the workspace. */
const PROJECTS = {
  "deno": {
    include: ["**/*.ts"],
    exclude: ["node_modules", ...config.workspace],
    // Some packages ask for the types of the DOM. They get the empty `NO_DOM`.
    compilerOptions: { lib: ["esnext"], libReplacement: true },
  },
  "playground": { include: ["playground"], compilerOptions: FOR_BROWSERS },
  "playground-tests": {
    include: ["deno.d.ts", "tests/playground"],
    compilerOptions: FOR_BROWSERS,
  },
};
const NO_DOM = "node_modules/@typescript/lib-dom/index.d.ts";

/** Returns the copy of the code, with its manifests and the compiler's settings. */
function toNpmProject(): Files {
  const files: Files = new Map();
  const packages = Array.from(JSON.stringify(config).matchAll(NPM_SPECIFIER));
  for (const [path, bytes] of readFiles(root, SOURCES)) {
    if (!CODE_FILE.test(path)) continue;
    const code = String(bytes);
    packages.push(...code.matchAll(NPM_IMPORT));
    files.set(
      path,
      Buffer.from(code.replace(NPM_IMPORT, '"$1$3"').replace(QUERY, "")),
    );
  }
  const setJson = (path: string, value: unknown) =>
    files.set(path, Buffer.from(JSON.stringify(value)));
  const versions = packages.map(([, name, version]) => [name, version]);
  const dependencies = { ...Object.fromEntries(versions), ...TOOLS };
  setJson("package.json", { ...manifest, dependencies });
  setJson("deno.json", { ...config, nodeModulesDir: "manual", vendor: false });
  for (const [name, project] of Object.entries(PROJECTS)) {
    const compilerOptions = {
      ...DENO_OPTIONS,
      ...config.compilerOptions,
      ...project.compilerOptions,
    };
    setJson(`${name}.tsconfig.json`, { ...project, compilerOptions });
  }
  return files;
}

/** Checks the types in an empty folder, and returns whether they are right. */
async function check(cwd: string): Promise<boolean> {
  const deno = (...args: string[]) =>
    new Deno.Command(Deno.execPath(), { args, cwd });
  writeFiles(cwd, toNpmProject());
  if (!(await deno("install", "--quiet").spawn().status).success) return false;
  const denoTypes = Buffer.from((await deno("types").output()).stdout);
  writeFiles(
    cwd,
    new Map([["deno.d.ts", denoTypes], [NO_DOM, Buffer.from("")]]),
  );
  let isRight = true;
  for (const name of Object.keys(PROJECTS)) {
    // Several threads would each resolve the same types, which takes more CPU time.
    const options = ["--singleThreaded", "--project", `${name}.tsconfig.json`];
    const { success } = await deno("run", "-A", COMPILER, ...options).spawn()
      .status;
    isRight &&= success;
  }
  return isRight;
}

readTask({ name: "deno task check", does: "type checks all code", flags: {} });
const dir = Deno.makeTempDirSync({ prefix: "gyre-types-" });
try {
  Deno.exitCode = await check(dir) ? 0 : 1;
} finally {
  Deno.removeSync(dir, { recursive: true });
}
