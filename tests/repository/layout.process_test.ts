/** The places of tests and of their helpers. */
import { posix } from "node:path";
import { assertEquals } from "@std/assert";
import { testFolderOf } from "../harness/mirror.ts";
import { filesLike } from "../support/files.ts";
import { test } from "../support/permissions.ts";
import { readFromRoot } from "../support/root.ts";

const MIRRORED = /^tests\/(util|core|protocols|testing|tools|commands)\//;
const TEST_FILE = /[._](test|slow|system)\.ts$/;

const foldersOf = (files: string[]) => [...new Set(files.map(posix.dirname))];

/** Returns the folders that `tests/` must have: one for each folder of TypeScript in `lib/`. */
function mirrorOfLib(): string[] {
  return foldersOf(filesLike(/\.ts$/, "lib/"))
    .filter((folder) => folder !== "lib" && !/\/embedded(\/|$)/.test(folder))
    .map((folder) => folder.replace("lib", "tests"));
}

test("each folder of lib/ has its tests in the same folder of tests/", () => {
  const withTests = foldersOf(filesLike(TEST_FILE, "tests/"));
  assertEquals(
    mirrorOfLib().filter((folder) => !withTests.includes(folder)),
    [],
    "add a test to each of these folders",
  );
});

test("each test of lib/ is in a folder that lib/ has, too", () => {
  const sources = filesLike(/\.ts$/, "lib/");
  const isInLib = (folder: string) =>
    sources.some((file) => file.startsWith(`lib${folder.slice(5)}/`));
  const tests = filesLike(TEST_FILE, "tests/");
  assertEquals(
    tests.filter((file) =>
      MIRRORED.test(file) && !isInLib(posix.dirname(file))
    ),
    [],
    "move these tests to the folder that has the name of their code's",
  );
});

test("a helper beside the tests of lib/ serves only its folder and those below", () => {
  const mirror = mirrorOfLib();
  // A subfolder of inputs or models belongs to the tests above it.
  const ownerOf = (helper: string) =>
    testFolderOf(
      helper.replace("tests", "lib"),
      (folder) => mirror.includes(folder) || /^tests\/\w+$/.test(folder),
    );
  const strays = filesLike(/\.ts$/, "tests/").flatMap((file) =>
    Array.from(
      readFromRoot(file).matchAll(/^(?:import|export|}) .*?"(\.[^"]*)";$/gm),
      ([, path]) => posix.join(posix.dirname(file), path!),
    )
      .filter((helper) => MIRRORED.test(helper))
      .filter((helper) => !file.startsWith(`${ownerOf(helper)}/`))
      .map((helper) => `${helper}, which ${file} imports`)
  );
  assertEquals(strays, [], "move these helpers to tests/support/");
});
