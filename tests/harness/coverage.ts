/** Runs the tests, and `deno coverage` with a threshold. */
import { existsSync } from "node:fs";
import { numberIn } from "../../lib/util/usage.ts";
import { readTask, usageError } from "../../scripts/options.ts";
import { filesLike } from "../support/files.ts";
import { root } from "../support/root.ts";

/** Only these tests reach the tracer, the runtimes and `gyre up`. They run one kind after the other. */
const SYSTEM_TESTS = [
  [
    "process/native/calls",
    "process/native/command",
    "process/native/isolation",
    "languages/runtimes",
  ].map((
    name,
  ) => `tests/tools/${name}.system.ts`),
  ["direct", "status", "transcript", "twins", "upgrade"].map((name) =>
    `tests/tools/up/${name}.system.ts`
  ),
];
/** Other names that `--folder` accepts. */
const ALIASES = new Map([
  ["inspect", "debugging"],
  ["lines", "source_lines"],
  ["runtimes", "languages"],
  ["workloads", "solutions"],
]);
const TASK = "deno task verify coverage";
const COLLECT = ["--coverage=coverage", "--coverage-raw-data-only"];

const PERCENT = {
  value: "N",
  parse: numberIn({ min: 0, max: 100, whole: false }),
};
const { values } = readTask({
  name: TASK,
  does:
    "runs the tests, and reports how much of lib/ they cover; needs compilers and nats-server",
  flags: {
    threshold: {
      ...PERCENT,
      help:
        "fail if lines, branches or functions are covered less, in per cent (default 90)",
    },
    folder: {
      value: "NAME",
      help: "only one folder of lib/, such as core or rpc, with its own tests",
      parse: String,
    },
    lines: PERCENT,
    branches: PERCENT,
  },
  notes: [
    "--lines N and --branches N also set the threshold: the lowest counts.",
  ],
});
const { folder: typed, ...limits } = values;
const folder = typed && findFolder(ALIASES.get(typed) ?? typed);
const tests = folder ? `tests/${folder}/` : "tests/";
const given = Object.values(limits).filter((value) => value !== undefined);
const threshold = given.length > 0 ? Math.min(...given) : 90;

/** Completes the name of a subfolder, such as "rpc" to "core/rpc". */
function findFolder(name: string): string {
  const paths = ["", "core/", "protocols/", "testing/", "tools/"].map((
    parent,
  ) => parent + name);
  return paths.find((path) => existsSync(new URL(`lib/${path}`, root))) ??
    usageError({ name: TASK }, `lib/ has no folder '${name}'`);
}

/** Runs Deno in the project's directory; ends this process if that fails. */
async function deno(...args: string[]): Promise<void> {
  const { success } = await new Deno.Command(Deno.execPath(), {
    args,
    cwd: root,
    stdin: "null",
    stdout: "inherit",
    stderr: "inherit",
  }).output();
  if (!success) Deno.exit(1);
}

/**
 * Removes the profiles that `deno coverage` can't read. Tests kill processes,
 * sometimes while these write their profiles.
 */
function removeTruncatedProfiles(): void {
  const profiles = new URL("coverage/", root);
  for (const { name } of Deno.readDirSync(profiles)) {
    if (!name.endsWith(".json")) continue;
    const file = new URL(name, profiles);
    const text = Deno.readTextFileSync(file);
    try {
      JSON.parse(text);
    } catch {
      console.log(`Ignoring the truncated profile ${name}.`);
      Deno.removeSync(file);
    }
  }
}

// Unlike `deno task test`, this also shows that each file passes by itself.
// Processes that tests start inherit the folder for their coverage.
await deno(
  ...["test", "--no-check", "--parallel", "-A", tests],
  ...["--clean", ...COLLECT],
);
const slowTests = filesLike(/\.slow\.ts$/, tests);
for (const files of [slowTests, ...folder ? [] : SYSTEM_TESTS]) {
  if (files.length === 0) continue;
  await deno("test", "--no-check", "--parallel", "-A", ...COLLECT, ...files);
}
removeTruncatedProfiles();
await deno(
  ...[
    "coverage",
    "coverage",
    `--include=^${root}lib/${folder ? `${folder}/` : ""}`,
  ],
  `--threshold=${threshold}`,
);
