/** The checks that need only Deno and npm. */
import { OLD_DENO } from "../../support/npm_program.ts";
import { AS_TYPED, type Checks, tests } from "../check.ts";
import { FURTHER_GROUPS } from "../groups/members.ts";

const ORDINARY_SHELL =
  "On Linux, it runs on a terminal, with only HOME, PATH, TERM and the settings for registries and certificates. It fails if Deno asks for a permission.";

/** The gallery takes longest, so it starts first. */
const SLOW = `${AS_TYPED} deno ${tests("gallery/gallery.slow", "**/*.slow")}`;
/** For each change, the `.process_test.ts` file of the same name covers the rules of these slow tests. */
const ONLY_IN_FULL = [
  "commands/no_stack",
  "commands/saved/saved",
  "commands/table/unsolved",
  "commands/sim/sim",
  "commands/test/fail_fast",
  "end_to_end/exercise/samples",
  "tools/debugging/replay",
  "tools/languages/javascript/projects",
  "tools/languages/javascript/start_scripts",
  "tools/leaks/by_line/late_replies",
].map((name) => `tests/${name}.slow.ts`);

/** Each of these uses one core, or waits for downloads. Later stages need the two builds. */
export const BASICS: Checks = {
  "lint": {
    does:
      "the format of all files, and the lint rules for code and doc comments",
    commands: [
      {
        full: "fmt --check",
        isPortable: true,
      },
      {
        full: "task lint",
        isPortable: true,
      },
    ],
  },
  "types": {
    does: "the types of code and examples",
    details:
      "deno task check uses TypeScript's native compiler. With --all, Deno's own checker reads the code, too.",
    commands: [
      { full: "task check", isPortable: true },
      {
        full: "check .",
        coveredBy: "deno task check, and the type check of a plain deno test",
      },
    ],
  },
  "build": {
    does:
      "deno task compile and deno task npm; later checks use what they build",
    details:
      `It builds dist/gyre, the npm package and dist/node. ${ORDINARY_SHELL}`,
    commands: [
      {
        full: tests("scripts/binary.system"),
        isPortable: true,
      },
      {
        full: tests("scripts/package.system"),
      },
    ],
  },
  "unit": {
    does: "a plain deno test, and the other unit tests without permissions",
    details: ORDINARY_SHELL,
    commands: [
      {
        full: `${AS_TYPED} deno test`,
        // This type checks all its files. The check tests runs the others without permissions.
        short: `${AS_TYPED} deno test --filter=sample`,
        isPortable: true,
      },
      {
        full: `${AS_TYPED} deno test --no-check ./tests`,
        // These format tables and verdicts, which must not read TERM.
        short:
          `${AS_TYPED} deno test --no-check tests/commands/shared/round/rows_test.ts tests/end_to_end/exercise/verdicts_test.ts`,
        isPortable: true,
      },
    ],
  },
};

/** These use all cores themselves. */
export const TESTS: Checks = {
  "tests": {
    does: "all fast tests; the full form has more seeds, and fresh ones",
    details:
      `It runs the README's deno task test, and then the tests that --all adds. ${ORDINARY_SHELL}`,
    commands: [
      { full: `${AS_TYPED} npx task test`, isPortable: true },
      {
        full: `${AS_TYPED} deno task test ${FURTHER_GROUPS.join(" ")}`,
        isPortable: true,
      },
    ],
  },
  "slow": {
    does: "the tests that need only Deno, but many processes or long runs",
    details:
      `It includes the gallery's entries/, and the tests that use the tracer. ${ORDINARY_SHELL}`,
    full: SLOW,
    short: `${SLOW} --ignore=${ONLY_IN_FULL.join(",")}`,
    env: { DENO_JOBS: "4" },
    isPortable: true,
  },
  "deno-2.7": {
    does: "the tests, the types and users' projects with Deno 2.7",
    commands: [
      {
        // With a filter, the task includes the slow tests.
        full: "task test --filter=/./",
        short: tests(
          "core/stdio/idle_test",
          "core/stdio/stdio_test",
          "tools/languages/probes.process_test",
          "protocols/raft/file_journal.process_test",
          "protocols/raft/journal_option.process_test",
          "testing/unit/testing_test",
        ),
        deno: OLD_DENO,
        env: { GYRE_FORM: "short" },
        isPortable: true,
      },
      {
        full: "check .",
        short: "check main.ts lib/",
        deno: OLD_DENO,
        isPortable: true,
        coveredBy: "the check types",
      },
      {
        full: tests("end_to_end/projects.system"),
        shortTests: ["first project", "embedded files"],
        deno: OLD_DENO,
        isPortable: true,
        coveredBy: "the check projects",
      },
    ],
  },
};
