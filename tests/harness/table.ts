/** The table of all checks. It drives `deno task verify`, `.ci/run` and the workflows. */
import type { Checks, Stage } from "./check.ts";
import { BASICS, TESTS } from "./checks/basics.ts";
import { LONG } from "./checks/long.ts";
import { PACKAGES } from "./checks/packages.ts";
import { BEFORE_GO, EACH_LANGUAGE, PROGRAMS } from "./checks/programs.ts";
import { REAL_TIME } from "./checks/real_time.ts";

/** The stages run in this order. */
export const STAGES: readonly Stage[] = [
  { title: "Basics", checks: BASICS, jobs: 4, isRequired: true },
  { title: "Tests", checks: TESTS, jobs: 1, isRequired: true },
  { title: "Linters, browsers and Python", checks: BEFORE_GO, jobs: 2 },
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
