/**
 * `deno task test`: runs the named files and folders, or else all groups. A folder or
 * a filter includes the slow tests. A path in `lib/` brings the tests of its folder.
 * With `GYRE_ENTRY`, the gallery's folder stands for the tests of that entry. Other
 * arguments go to `deno test`.
 */
import { existsSync, statSync } from "node:fs";
import { relative, sep } from "node:path";
import {
  ENTRY_TESTS,
  pickNamesIn,
  readNames,
  WANTED,
} from "../../gallery/selection.ts";
import { filesLike } from "../../support/files.ts";
import { TIME_LIMIT } from "../check.ts";
import { testFolderOf } from "../mirror.ts";
import { GROUPS } from "./load.ts";
import { TEST_PERMISSIONS } from "./permissions.ts";

const isPath = (arg: string, at: number, all: readonly string[]) =>
  all[at - 1] !== "--filter" && existsSync(arg);
const groups = [...Object.keys(GROUPS), "examples"].map((name) =>
  `tests/harness/groups/${name}.ts`
);

const args = Deno.args.flatMap((arg, at, all) =>
  isPath(arg, at, all) ? withTests(arg).flatMap(narrowToEntry) : arg
);
const paths = args.filter(isPath);
const hasFilter = Deno.args.some((arg) => arg.startsWith("--filter"));

/** Deno doesn't find these files by their names. */
function slowTestsIn(path: string): string[] {
  return statSync(path).isDirectory()
    ? filesLike(/\.slow\.ts$/, `${path}/`)
    : [];
}

/** Adds the folder of its tests to a path in `lib/`. The path itself has examples to run. */
function withTests(path: string): string[] {
  const source = relative(".", path).replaceAll(sep, "/");
  if (!/^lib(\/|$)/.test(source)) return [path];
  return [path, testFolderOf(source, existsSync)];
}

/** Replaces the gallery's folder with the tests of single entries. Exits if `GYRE_ENTRY` picks none. */
function narrowToEntry(path: string): readonly string[] {
  const isGallery = relative("tests/gallery", path) === "";
  if (WANTED === undefined || !isGallery) return [path];
  try {
    pickNamesIn("entries", readNames(), WANTED);
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    Deno.exit(1);
  }
  return ENTRY_TESTS;
}

const { code } = await new Deno.Command(Deno.execPath(), {
  args: [
    ...["test", "--no-check", "--parallel", TIME_LIMIT],
    ...TEST_PERMISSIONS,
    ...paths.length > 0
      ? ["--doc", ...paths.flatMap(slowTestsIn)]
      : [...groups, ...hasFilter ? slowTestsIn("tests") : []],
    ...args,
  ],
  // Many tests wait for processes, so all groups run at once.
  env: { DENO_JOBS: Deno.env.get("DENO_JOBS") ?? String(groups.length) },
}).spawn().status;
Deno.exit(code);
