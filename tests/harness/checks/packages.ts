/** The checks of the binary, the npm packages and users' projects, and of other runtimes. */
import { BINARY, type Checks, tests } from "../check.ts";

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
  "packages": {
    does:
      "what a release publishes: the two npm packages, and the binaries' archives; after build",
    commands: [
      {
        full: tests("end_to_end/npm/package.system"),
        shortTests: [
          "the packages have",
          "the library has",
          "their archives",
          "client for NATS",
          "shares its classes",
          "the same projects",
          "Node.js: ",
          "Chromium: ",
          "strictest",
          "(npm|binary): gyre test stores",
          "(npm|binary): -w loads",
          "embedded files",
        ],
        reuses: BINARY,
      },
      {
        full: tests("scripts/release.system"),
        // The command above runs the binary's commands.
        shortTests: ["a build ", "is compressed", "the trial fails"],
      },
    ],
  },
  "first-steps": {
    does:
      "the README's commands in a fresh copy, and a learner's first steps; after build",
    details:
      "The full form also installs Gyre for Deno and for Node.js, runs its commands on nodes in Go, Python and JavaScript, and watches learners' mistakes in Go and Rust on a small terminal.",
    commands: [
      {
        full: tests("end_to_end/card.system"),
      },
      {
        full: tests(
          "end_to_end/smoke/deno.system",
          "end_to_end/smoke/node.system",
        ),
        shortTests: [
          "it installs",
          "Deno: test and sim .* Python",
          "Node.js: a wrong reply",
          "test all",
          "wrapper",
          "no process is left",
        ],
        isPortable: true,
        coveredBy: "the checks packages and guide",
      },
      {
        full: tests("commands/test/watch/watch.system"),
        coveredBy: "the other tests in tests/commands/test/watch/",
      },
    ],
  },
  "projects": {
    does:
      "types, tests and binaries of projects that use Gyre, also those of the last release",
    commands: [
      {
        full: tests(
          "end_to_end/projects.system",
        ),
        shortTests: ["loosest", "strictest", "binary", "first project"],
        isPortable: true,
      },
      {
        full: tests("released/projects.system"),
      },
    ],
  },
  "runtimes": {
    does:
      "the node's end-to-end tests with dist/gyre, Node.js and Bun; after build",
    details:
      "These tests run main.ts in Deno, unless GYRE_BIN names a binary, or GYRE_NODE another runtime.",
    commands: [
      {
        full: tests(...END_TO_END, "docs/docs.process_test"),
        shortTests: MAIN_CASES,
        env: BINARY,
        isPortable: true,
      },
      {
        full: tests(...END_TO_END, ...STREAMS),
        shortTests: MAIN_CASES,
        node: "node@26",
      },
      {
        full: tests(...END_TO_END),
        shortTests: MAIN_CASES,
        node: "bun@1.5.0",
      },
    ],
  },
};
