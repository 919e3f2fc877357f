/** The table of all checks. It drives `deno task verify`, `.ci/run` and the workflows. */
import { type Checks, type Stage, tests } from "./check.ts";
import { BASICS, TESTS } from "./checks/basics.ts";
import { LONG } from "./checks/long.ts";
import { PACKAGES } from "./checks/packages.ts";
import { EACH_LANGUAGE, PROGRAMS } from "./checks/programs.ts";
import { REAL_TIME } from "./checks/real_time.ts";

/** The stages run in this order. */
export const STAGES: readonly Stage[] = [
  { title: "Basics", checks: BASICS, jobs: 3, isRequired: true },
  { title: "Tests", checks: TESTS, jobs: 1, isRequired: true },
  { title: "In each language", checks: EACH_LANGUAGE, jobs: 1 },
  {
    title: "With other programs",
    checks: { ...PROGRAMS, ...PACKAGES, ...LONG },
    jobs: 2,
  },
  { title: "In real time", checks: REAL_TIME, jobs: 2 },
];

export const CHECKS: Checks = Object.fromEntries(
  STAGES.flatMap(({ checks }) => Object.entries(checks)),
);

/** `deno task verify` runs these only if it is given their names. */
export const ON_REQUEST: Checks = {
  faults: {
    does: "plants faults in lib/, and lists those that no test notices",
    full: "run -A tests/harness/faults/main.ts",
    hasOptions: true,
    env: { GYRE_FORM: "short" },
  },
  runs: {
    does: "draws the runs that the docs show",
    full:
      "run --allow-read --allow-write=docs/runs tests/docs/pictures/main.ts",
    hasOptions: true,
  },
  picture: {
    does: "takes the screenshots of the reaper and of a report",
    details:
      "Run it after you change how the playground or the report looks. It needs Chromium and Go, but --only reaper needs no Go.",
    full: "run -A tests/docs/pictures/screenshots.ts",
    hasOptions: true,
  },
  clean: {
    does: "tests that a run of all checks notices changes to the checkout",
    full: `${tests("harness/run_checks.process_test")} --filter=checkout`,
  },
};
