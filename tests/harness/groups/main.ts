/**
 * `deno task test`: runs the tests of the node and the library, or with `--all` all
 * fast tests. Given files and folders, it runs those instead. A folder or a filter
 * includes the slow tests. A path in `lib/` brings the tests of its folder. With
 * `GYRE_ENTRY`, the gallery's folder stands for the tests of that entry. Other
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
import { FURTHER_GROUPS, PLAIN_GROUPS } from "./members.ts";
import { TEST_PERMISSIONS } from "./permissions.ts";

const ALL = "--all";
const ALL_GROUPS = [...FURTHER_GROUPS, ...PLAIN_GROUPS];
/** Many tests wait for processes, so more files run at once than a small machine has cores. */
const JOBS = Math.max(4, navigator.hardwareConcurrency);

const isPath = (arg: string, at: number, all: readonly string[]) =>
  all[at - 1] !== "--filter" && existsSync(arg);

const args = Deno.args.filter((arg) => arg !== ALL).flatMap((arg, at, all) =>
  isPath(arg, at, all) ? withTests(arg).flatMap(narrowToEntry) : arg
);
const paths = args.filter(isPath);

/** Returns the files to run if no path is given. */
function defaultFiles(): readonly string[] {
  if (args.some((arg) => arg.startsWith("--filter"))) {
    return [...ALL_GROUPS, ...slowTestsIn("tests")];
  }
  return Deno.args.includes(ALL) ? ALL_GROUPS : PLAIN_GROUPS;
}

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
      : defaultFiles(),
    ...args,
  ],
  env: { DENO_JOBS: Deno.env.get("DENO_JOBS") ?? String(JOBS) },
}).spawn().status;
Deno.exit(code);
