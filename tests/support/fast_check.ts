/** fast-check, with the seed of this run's form. */
import * as fc from "fast-check";
import { seed } from "./form.ts";

fc.configureGlobal({ seed });

export default fc;
