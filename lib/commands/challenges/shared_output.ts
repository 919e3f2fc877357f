/** Keeps secrets out of the outputs that end up in files: that of `--json`, and stored tables. */
import {
  createHider,
  type VariableSet,
} from "../../tools/report/secrets/hider.ts";
import { hideInJson } from "../../tools/report/secrets/json.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import type { Hider } from "../../testing/util/secrets.ts";
import type { CommonValues } from "./common_values.ts";

/** Formats a value as one line of JSON, without secrets. */
export function formatJson(value: object, hider: Hider | undefined): string {
  const json = stringifyExact(value);
  return hider ? hideInJson(json, hider) : json;
}

/**
 * Returns a hider for the values of `--env`, including those that a later flag
 * overrides.
 *
 * @param others The variables of `gyre.json` and of the project's scripts.
 */
export function createCommandHider(
  { env = [], bin: program }: Pick<CommonValues, "env" | "bin">,
  others: readonly VariableSet[] = [],
): Hider | undefined {
  const typed = env.map(([name, value]) => ({
    env: { [name]: value },
    program,
  }));
  return createHider(...typed, ...others);
}
