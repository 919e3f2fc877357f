/** A short run of `deno task verify fuzz`. */
import { seed } from "../../support/form.ts";
import { test } from "../../support/permissions.ts";
import { converse, converseWithProcess } from "./fuzz.ts";

const LINES = 3000;

for (
  const [name, talk, option, register] of [
    ["a node", converse, "", Deno.test],
    ["a process", converseWithProcess, " --process", test],
  ] as const
) {
  register(
    `fuzz: ${name} handles ${LINES} random lines as the model predicts`,
    async () => {
      try {
        await talk(seed, LINES);
      } catch (error) {
        throw new Error(
          `replay: deno task verify fuzz --seed ${seed} --lines ${LINES}${option}`,
          { cause: error },
        );
      }
    },
  );
}
