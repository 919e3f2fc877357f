/**
 * Runs all tests of the project, and passes its arguments to `node --test`.
 * A plain `node --test` would also run the files in `gyre/`.
 */
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import process from "node:process";

/** Matches Gyre's copy, generated files, installed packages and hidden files. */
const SKIPPED = /^\.\/(gyre|dist|store)$|\/node_modules$|\/\.[^/]+$/;
const SCRIPT = /\.[cm]?[jt]s$/;
/** Node.js's names for tests: a.test.js, a-test.js, a_test.js, test.js, test-a.js and test/a.js. */
const TEST = /[._/-]test\.\w+$|\/test-[^/]+$|\/test\//;

/**
 * @param {string} folder
 * @returns {string[]}
 */
function findTests(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (SKIPPED.test(path)) return [];
    if (entry.isDirectory()) return findTests(path);
    return SCRIPT.test(path) && TEST.test(path) ? [path] : [];
  });
}

/**
 * Node.js reads a path as a glob, and would silently skip `[a].test.js`.
 *
 * @param {string} path
 */
function toArgument(path) {
  return path.replace(/[[{(]/g, "?");
}

const files = findTests(".").map(toArgument);
if (files.length === 0) {
  console.error("No tests found: add a file such as node.test.js");
  process.exit(1);
}
const args = ["--test", ...process.argv.slice(2), ...files];
const { status } = spawnSync(process.execPath, args, { stdio: "inherit" });
process.exit(status ?? 1);
