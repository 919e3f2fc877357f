/** Finds and hides the secrets in a `results.json`, whichever version of Gyre has stored it. */
import { join } from "node:path";
import { JSON_STRING } from "../../../util/exact_json.ts";
import { orElse } from "../../../util/or_else.ts";
import type { Hider } from "../../../testing/util/secrets.ts";
import { textOf } from "../../languages/shared/folders.ts";
import { hideVariables, readVariables } from "./command_variables.ts";
import { readEnvFile } from "./env_file.ts";
import type { VariableSet } from "./hider.ts";
import { hideInJson } from "./json.ts";

/** Matches the command in a `results.json`, even if the rest of the file is damaged. */
const COMMAND = new RegExp(`(?<="command": ?)${JSON_STRING.source}`);
/** Matches the list of the verdict's rows. */
const ROWS = /(?<=^ {2}"text": )\[.*\]/m;
/** Matches the last column of a timeline's row, such as "node.py:14" or "operation 3". */
const ORIGIN = /(?<=\S) {2,}\S+( \S+)?$/;

/** Returns the variables of the run in a directory. Runs before version 0.2.0 have them in their command. */
export function readStoredVariables(directory: string): VariableSet[] {
  const [json = ""] = COMMAND.exec(textOf(join(directory, "results.json"))) ??
    [];
  const command = orElse(() => JSON.parse(json), "");
  return [readEnvFile(directory), ...readVariables(command)]
    .map((env) => ({ env }));
}

/**
 * Hides the secrets in a `results.json`. Versions up to 0.2.0 have stored them in text
 * that was already quoted for a shell, or wrapped.
 */
export function hideInResults(results: string, hider: Hider): string {
  const hidden = results
    .replace(COMMAND, (json) => mapJson(json, hideVariables))
    .replace(
      ROWS,
      (json) => mapJson(json, (rows: string[]) => hideInRows(rows, hider)),
    );
  return hideInJson(hidden, hider);
}

/** Skips each row's origin, which stands between the halves of a wrapped secret. */
function hideInRows(rows: readonly string[], hider: Hider): string[] {
  // A last column may also be the end of a secret, so whole rows go first.
  const whole = hider.hideAcross(rows);
  const starts = hider.hideAcross(whole.map((row) => row.replace(ORIGIN, "")));
  return whole.map((row, i) => starts[i] + (ORIGIN.exec(row)?.[0] ?? ""));
}

/** Transforms the value of some JSON. Damaged JSON stays as it is. */
function mapJson<T>(json: string, transform: (value: T) => T): string {
  return orElse(() => JSON.stringify(transform(JSON.parse(json))), json);
}
