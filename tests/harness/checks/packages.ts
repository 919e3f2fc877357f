/** The checks of the binary, the npm package and users' projects, and of other runtimes. */
import { OLD_DENO } from "../../support/npm_program.ts";
import { AS_TYPED, BINARY, type Checks, PACKAGE, tests } from "../check.ts";

const END_TO_END = [
  "end_to_end/node/binary.process_test",
  "end_to_end/node/process_faults.process_test",
];
const STREAMS = [
  "end_to_end/node/console.process_test",
  "end_to_end/node/sockets.process_test",
];
/** `deno task test` runs all cases in Deno. */
const MAIN_CASES = [
  "pending",
  "unanswered RPC",
  "SIGTERM",
  "SIGSTOP",
  "journal in use",
  "closed stdout",
];

export const PACKAGES: Checks = {
  "npm": {
    does: "the npm package in Node.js and Chromium, and all commands",
    full: tests("end_to_end/npm/package.system"),
    shortTests: [
      "the package has",
      "Node.js: ",
      "Chromium: ",
      "strictest",
      "(npm|binary): gyre test stores",
      "(npm|binary): -w loads",
      "embedded files",
    ],
    reuses: { ...BINARY, ...PACKAGE },
  },
  "card": {
    does: "Deno's and the README's commands in a fresh copy; after binary",
    full: tests("end_to_end/card.system"),
  },
  "projects": {
    does: "types, tests and binaries of projects that use Gyre",
    full: tests("end_to_end/projects.system", "end_to_end/npm_script.system"),
    shortTests: ["loosest", "strictest", "binary", "npm test "],
    isPortable: true,
  },
  "projects-2.7": {
    does: "the same with Deno 2.7",
    full: tests("end_to_end/projects.system"),
    shortTests: ["first project", "embedded files"],
    deno: OLD_DENO,
    isPortable: true,
    coveredBy: "the checks projects and tests-2.7",
  },
  "released-projects": {
    does: "the projects that the last release's gyre new has created",
    full: tests("released/projects.system"),
  },
  "release": {
    does: "a release's archives, and its trial of dist/gyre; after binary",
    full: tests("scripts/release.system"),
    // The check npm runs the binary's commands.
    shortTests: ["a build ", "is compressed", "the trial fails"],
  },
  "types-2.7": {
    does: "the types, with Deno 2.7",
    full: "task check",
    short: "check main.ts lib/",
    deno: OLD_DENO,
    isPortable: true,
    coveredBy: "the checks types and tests-2.7",
  },
  "no-permissions": {
    does: "the other unit tests, on a terminal and without permissions",
    full: `${AS_TYPED} deno test --no-check ./tests`,
    // These format tables and verdicts, which must not read TERM.
    short:
      `${AS_TYPED} deno test --no-check tests/commands/shared/round/rows_test.ts tests/end_to_end/exercise/verdicts_test.ts`,
    isPortable: true,
  },
  "in-binary": {
    does: "the end-to-end tests with dist/gyre; after binary",
    details:
      "These tests run main.ts in Deno, unless GYRE_BIN names a binary, or GYRE_NODE another runtime.",
    full: tests(...END_TO_END, "docs/docs.process_test"),
    shortTests: MAIN_CASES,
    env: BINARY,
    isPortable: true,
  },
  "in-node": {
    does: "the end-to-end tests in Node.js; after package",
    full: tests(...END_TO_END, ...STREAMS),
    shortTests: MAIN_CASES,
    node: "node@26",
  },
  "in-bun": {
    does: "the same in Bun",
    full: tests(...END_TO_END),
    shortTests: MAIN_CASES,
    node: "bun@1.5.0",
  },
  "publish": {
    does: "a dry run of publishing to JSR",
    full: "publish --dry-run --no-check --allow-dirty",
  },
};
