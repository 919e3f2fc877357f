/** `gyre leaks` with all generated nodes. */
import { ALL_SEEDS, assertVerdicts } from "../support/leaks/generated.ts";

Deno.test(`leaks: ${ALL_SEEDS.length} generated nodes get the right verdict or none, and most get one`, () =>
  assertVerdicts(ALL_SEEDS));
