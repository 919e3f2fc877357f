/** Imports between folders, and packages imported by the exports. */
import { readdirSync } from "node:fs";
import { posix } from "node:path";
import { assert, assertEquals } from "@std/assert";
import config from "../../deno.json" with { type: "json" };
import { EXPORTS } from "../../lib/tools/util/installation.ts";
import { BUNDLED } from "../../scripts/packages.ts";
import { filesLike } from "../support/files.ts";
import { root } from "../support/root.ts";
import { test } from "../support/permissions.ts";
import { ALL_RULES } from "../../lib/testing/causes/rules/programs.ts";

const STATIC_IMPORTS =
  /^(?:import|export)\b[^;"]*?\bfrom\s*"([^"]+)"|^import\s*"([^"]+)"/gm;
const IMPORTS = RegExp(
  `${STATIC_IMPORTS.source}|\\bimport\\("([^"]+)"\\)|new URL\\("(\\./[^"]+\\.ts)"`, // a worker's
  "gm",
);

/** A file without its comments. */
function code(url: URL): string {
  return Deno.readTextFileSync(url)
    .replace(/\/\*.*?\*\/|^\s*\/\/.*?$/gms, "");
}

/** The packages, and modules of the runtime, that a file of `lib/` imports, itself or through others. */
function imports(url: URL, seen = new Set<string>()): Set<string> {
  const found = new Set<string>();
  if (seen.has(url.href)) return found;
  seen.add(url.href);
  for (const [, ...names] of code(url).matchAll(IMPORTS)) {
    const specifier = names.find((name) => name !== undefined);
    if (specifier!.startsWith(".")) {
      for (const name of imports(new URL(specifier!, url), seen)) {
        found.add(name);
      }
    } else found.add(/^(?:npm:)?((?:@[^/]+\/)?[^/@]+)/.exec(specifier!)![1]!);
  }
  return found;
}

/** The packages and runtime modules that each entry of the package imports. */
const PACKAGES: Record<string, string[]> = {
  ".": [],
  "./journal": ["node:child_process", "node:fs", "node:path", "node:process"],
  "./nats": [
    "@nats-io/transport-node",
    "node:fs",
    "node:module",
    "node:net",
    "node:os",
    "node:process",
    "node:tls",
    "node:tty",
    "node:util",
    "node:v8",
    "node:vm",
  ],
  "./sim": [],
  "./sim/cli": [
    "@exodus/bytes",
    "@jridgewell/sourcemap-codec",
    "fflate",
    "node:buffer",
    "node:child_process",
    "node:console",
    "node:crypto",
    "node:events",
    "node:fs",
    "node:module",
    "node:net",
    "node:os",
    "node:path",
    "node:process",
    "node:stream",
    "node:timers",
    "node:url",
    "node:util",
    "node:vm",
    "node:worker_threads",
    "node:zlib",
    "shell-quote",
    "sucrase",
  ],
  "./stdio": [
    "node:fs",
    "node:net",
    "node:process",
    "node:tty",
    "node:util",
    "node:v8",
    "node:vm",
  ],
  "./testing": [],
};

test("each export imports only the expected packages and runtime modules", () => {
  const found = Object.entries(config.exports).map(([entry, path]) => [
    entry,
    [...imports(new URL(path, root))].sort(),
  ]);
  assertEquals(Object.fromEntries(found), PACKAGES);
});

/** Returns the packages among the imports of a file. */
function packagesOf(path: string): string[] {
  return [...imports(new URL(path, root))]
    .filter((name) => !name.startsWith("node:")).sort();
}

test("the node imports no package but @std/streams", () => {
  assertEquals(packagesOf("main.ts"), ["@std/streams"]);
});

test("the list for set-up and for the npm package has each module of lib/ that imports a package", () => {
  const found = filesLike(/(?<!embedded)\.ts$/, "lib/")
    .filter((path) => /\bfrom "npm:/.test(code(new URL(path, root))))
    .map((path) => [path.replace(/\.ts$/, ""), packagesOf(path)]);
  const listed = Object.entries(BUNDLED)
    .map(([path, licences]) => [path, Object.keys(licences).sort()]);
  assertEquals(Object.fromEntries(found), Object.fromEntries(listed));
});

/** The folders of `lib/`, and their subfolders. Each imports only from those before it. */
const LIB = {
  util: "",
  core: "rpc node stdio",
  protocols: "peers raft nats solutions",
  testing: "util checkers maelstrom unit trace elections causes diagram sim",
  tools:
    "util system languages modules process up runner diagnosis source report debugging source_lines search leaks",
  commands: "",
};
const LAYERS = Object.entries(LIB).flatMap(([folder, subfolders]) =>
  subfolders.split(" ").map((name) => posix.join("lib", folder, name))
).concat("lib/mod.ts", "scripts", "playground");

/** The static imports of each file below some folders, types included. */
function importsByFile(...folders: string[]): Map<string, string[]> {
  const files = folders.flatMap((folder) =>
    readdirSync(new URL(folder, root), { recursive: true }).map(String)
      .map((file) => `${folder}/${file.replaceAll("\\", "/")}`)
      .filter((file) => /\.tsx?$/.test(file))
  );
  return new Map(files.map((file) => {
    const url = new URL(file, root);
    const targets = [...code(url).matchAll(STATIC_IMPORTS)]
      .map(([, from, alone]) => (from ?? alone)!)
      .filter((specifier) => /^\..*\.tsx?$/.test(specifier))
      .map((specifier) => new URL(specifier, url).href.slice(root.href.length));
    return [file, targets];
  }));
}

function layerOf(path: string): number {
  const index = LAYERS.findIndex((layer) => `${path}/`.startsWith(`${layer}/`));
  assert(index >= 0, `${path} belongs to no layer`);
  return index;
}

/** A cycle of imports, if there is one. */
function findCycle(imports: ReadonlyMap<string, string[]>): string[] {
  const done = new Set<string>();
  const path: string[] = [];
  const visit = (file: string): string[] => {
    const start = path.indexOf(file);
    if (start >= 0) return [...path.slice(start), file];
    if (done.has(file)) return [];
    path.push(file);
    for (const target of imports.get(file) ?? []) {
      const cycle = visit(target);
      if (cycle.length > 0) return cycle;
    }
    path.pop();
    done.add(file);
    return [];
  };
  for (const file of imports.keys()) {
    const cycle = visit(file);
    if (cycle.length > 0) return cycle;
  }
  return [];
}

const allImports = () => importsByFile("lib", "scripts", "playground");

test("files import only from their own folder and from lower ones", () => {
  const upward = [...allImports()].flatMap(([file, targets]) =>
    targets.filter((target) => layerOf(target) > layerOf(file))
      .map((target) => `${file} imports ${target}`)
  );
  assertEquals(upward, []);
});

test("the analysis of a run imports no wording", () => {
  const wording =
    /\/(words|rules|trail)\/|\/(phrases|evidence_lines|explain)\.ts$/;
  const imports = importsByFile(
    "lib/testing/causes/messages",
    "lib/testing/causes/detectors",
    "lib/tools/diagnosis/analysis",
  );
  assertEquals(
    [...imports.values()].flat().filter((file) => wording.test(file)),
    [],
  );
});

/** The files that lay a diagnosis out for the terminal, a table and the first screen of a report. */
const RENDERERS =
  /\/tools\/source\/|\/report\/(story|evidence|diagram|text|terminal\/(result_text|command_result)|pages\/(story_screen|story_panes|first_screen|selection|excerpt_renderer|figures_pane))\b|\/commands\/table\/(table|row|details)\.ts/;

test("the renderers of a diagnosis neither name nor load anything that reads a run", () => {
  const reading = /\/runner\/|\/diagnosis\/(stacks\/|trail\/|examine|case)/;
  const renderers = [...importsByFile("lib")].filter(([file]) =>
    RENDERERS.test(file)
  );
  assert(renderers.length > 20, "the renderers have moved");
  const found = renderers.flatMap(([file, named]) =>
    [...named, ...loaded(new URL(file, root))].filter((one) =>
      reading.test(one)
    )
      .map((one) => `${file}: ${one}`)
  );
  assertEquals(found, []);
});

/** Each of these reads the source of a failure, and passes it to a renderer. */
const READ_AND_RENDER =
  /\/report\/(story\/story|pages\/story_screen|terminal\/result_text)\.ts$/;

test("the renderers load neither the file system nor the languages", () => {
  const renderers = [...importsByFile("lib/tools/report").keys()]
    .filter((file) => RENDERERS.test(file) && !READ_AND_RENDER.test(file));
  assert(renderers.length > 20, "the renderers have moved");
  const isForbidden = (href: string) =>
    href.endsWith("/languages/runtimes.ts") ||
    /\bfrom "node:fs\b/.test(code(new URL(href)));
  const found = renderers.flatMap((file) =>
    [...loaded(new URL(file, root))].filter(isForbidden)
      .map((href) => `${file} loads ${href}`)
  );
  assertEquals(found, []);
});

test("only its rule and its detector compare the kind of a cause", () => {
  // Problems, faults and programs have kinds with some of the same names.
  const shared = ["stale-read", "kept-callback", "slow", "silent"];
  const names = Object.keys(ALL_RULES).filter((kind) => !shared.includes(kind));
  const comparison = RegExp(
    `(kind [!=]==|case) "(${names.join("|")})"|\\bin [A-Z]+_RULES`,
  );
  const files = [...importsByFile("lib/tools", "lib/commands").keys()];
  assertEquals(
    files.filter((file) => comparison.test(code(new URL(file, root)))),
    [],
  );
});

test("there are no import cycles", () => {
  assertEquals(findCycle(allImports()), []);
});

/** The files that a file loads with itself, without those of dynamic imports and of types. */
function loaded(url: URL, seen = new Set<string>()): Set<string> {
  if (seen.has(url.href)) return seen;
  seen.add(url.href);
  for (const [statement, ...names] of code(url).matchAll(STATIC_IMPORTS)) {
    const specifier = names.find((name) => name !== undefined)!;
    if (/^\w+ type /.test(statement)) continue;
    if (specifier.startsWith(".") && specifier.endsWith(".ts")) {
      loaded(new URL(specifier, url), seen);
    }
  }
  return seen;
}

test("the library imports nothing from the tools or the commands", () => {
  const files = new Set<string>();
  for (const path of Object.values(EXPORTS)) {
    imports(new URL(`lib/${path}.ts`, root), files);
  }
  assert(files.has(new URL("lib/core/rpc/reaper.ts", root).href));
  const isInLibrary = /^lib\/(mod\.ts|(util|core|protocols|testing)\/)/;
  assertEquals(
    [...files].filter((url) => !isInLibrary.test(url.slice(root.href.length))),
    [],
  );
});

test("lib/util/ has only what a node needs", () => {
  const needed = new Set<string>();
  for (const path of [
    "main.ts",
    ...filesLike(/\.ts$/, "lib/protocols/"),
    ...filesLike(/\.ts$/, "lib/core/"),
  ]) {
    imports(new URL(path, root), needed);
  }
  assertEquals(
    filesLike(/\.ts$/, "lib/util/")
      .filter((path) => !needed.has(new URL(path, root).href)),
    [],
    "move these files to the lowest folder that uses them",
  );
});

/** The workloads that a file loads. */
function workloads(path: string): string[] {
  return [...loaded(new URL(path, root))].map((href) =>
    /lib\/protocols\/solutions\/(.*)/.exec(href)?.[1]
  ).filter((file) => file !== undefined).sort();
}

test("the binary loads only the requested workload", () => {
  assertEquals(workloads("main.ts"), []);
  assert(
    !loaded(new URL("main.ts", root)).has(new URL("lib/mod.ts", root).href),
  );
  const uses: Record<string, string[]> = {
    "broadcast.ts": ["g_set.ts"],
    "g_counter.ts": ["pn_counter.ts"],
    "kafka.ts": ["kafka_log.ts", "kafka_requests.ts", "kafka_updates.ts"],
    "kafka_log.ts": ["kafka_requests.ts"],
    "replicated_kafka.ts": ["kafka_requests.ts"],
    "transactions.ts": ["operations.ts"],
    "txn_rw_register.ts": ["operations.ts"],
  };
  for (
    const { name } of Deno.readDirSync(
      new URL("lib/protocols/solutions/", root),
    )
  ) {
    const expected = [name, ...uses[name] ?? []].sort();
    assertEquals(workloads(`lib/protocols/solutions/${name}`), expected);
  }
});

test("only a few files use Deno, and only a few of the library use node:fs or node:tty", () => {
  const lib = new URL("lib/", root);
  const touching = (globals: RegExp) =>
    readdirSync(lib, { recursive: true }).map(String)
      .map((file) => file.replaceAll("\\", "/"))
      .filter((file) => file.endsWith(".ts") && !file.includes("/embedded/"))
      .filter((file) => globals.test(code(new URL(file, lib))));
  assertEquals(touching(/\bDeno[.;]/).sort(), [
    "commands/deno_host.ts",
    "core/stdio/deno.ts",
    "core/stdio/deno_pipes.ts",
    "protocols/raft/file_lock.ts",
    "tools/process/assets.ts",
    "tools/process/native/glibc.ts",
    "tools/system/kernel32.ts",
  ]);
  const others = touching(/\bfrom "node:(fs|tty|child_process)"|\bBun\b/)
    .filter((file) => !/^(commands|tools|protocols\/nats)\//.test(file)); // `gyre test` and `gyre up`
  assertEquals(others.sort(), [
    "core/stdio/node.ts",
    "protocols/raft/durable_files.ts",
    "protocols/raft/file_journal.ts",
    "protocols/raft/file_lock.ts",
    "protocols/raft/journal_runtime.ts",
    "protocols/raft/sync_note.ts",
  ]);
});
