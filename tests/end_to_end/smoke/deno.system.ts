/** The smoke test for the command that `deno task install` writes. */
import { smokeTest } from "./steps.ts";

smokeTest("Deno");
