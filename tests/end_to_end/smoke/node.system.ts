/** The smoke test for the npm package. */
import { smokeTest } from "./steps.ts";

smokeTest("Node.js");
