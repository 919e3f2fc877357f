/** Assigns each fast test file to a group. Each group has a file in this folder. */
import config from "../../../deno.json" with { type: "json" };
import type { COMMANDS } from "../../../lib/commands/commands.ts";

/** The test file of each command that a plain `deno task test` runs. */
export const COMMAND_TESTS: Record<keyof typeof COMMANDS, string> = {
  test: "tests/commands/test/run_test.process_test.ts",
  sim: "tests/commands/sim/run.process_test.ts",
  leaks: "tests/commands/leaks/run.process_test.ts",
  show: "tests/commands/show/stored_runs.process_test.ts",
  replay: "tests/commands/replay/program.process_test.ts",
  serve: "tests/commands/serve/main.process_test.ts",
  new: "tests/commands/new/new.process_test.ts",
  playground: "tests/commands/playground/main.process_test.ts",
  up: "tests/commands/up/up.process_test.ts",
  ask: "tests/commands/cluster_commands.process_test.ts",
  status: "tests/commands/cluster_commands.process_test.ts",
};

/** The starts of the paths in each group. The first match counts. No group should take much longer than the others. */
const PATHS = {
  core: config.test.include,
  protocols: ["tests/protocols/"],
  simulator: ["tests/testing/unit/", "tests/testing/sim/"],
  program: ["tests/end_to_end/node/", ...Object.values(COMMAND_TESTS)],
  searches: ["tests/tools/leaks/", "tests/tools/search/"],
  tools: ["tests/tools/"],
  playground: ["tests/playground/"],
  rest: ["tests/"],
} satisfies Record<string, readonly string[]>;

export type Group = keyof typeof PATHS;

/** Returns the group of a test file, given its path from the repository's root. */
export function groupOf(path: string): Group {
  const groups = Object.keys(PATHS) as Group[];
  return groups.find((group) =>
    PATHS[group].some((start) => path.startsWith(start))
  )!;
}

function fileOf(group: Group | "examples"): string {
  return `tests/harness/groups/${group}.ts`;
}

/** A plain `deno task test` runs these files. */
export const PLAIN_GROUPS: readonly string[] = (
  ["protocols", "simulator", "program", "core", "examples"] as const
).map(fileOf);

/** `deno task test --all` adds these files. */
export const FURTHER_GROUPS: readonly string[] = (
  ["searches", "tools", "playground", "rest"] as const
).map(fileOf);
