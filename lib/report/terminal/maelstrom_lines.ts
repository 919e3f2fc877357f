/** The lines that scripts look for at the end of Maelstrom's output. */
import { realpathSync } from "node:fs";
import { join } from "node:path";
import type { CommandResult, Grade } from "./command_result.ts";

const UNKNOWN = "Errors occurred during analysis, but no anomalies found. ಠ~ಠ";
const INVALID = "Analysis invalid! (ﾉಥ益ಥ）ﾉ ┻━┻";
/** After a crash, Maelstrom ends with an exception. A script that only looks for failures must not take that for a pass. */
const LAST_LINES: Readonly<Partial<Record<Grade, string>>> = {
  valid: "Everything looks good! ヽ(‘ー`)ノ",
  invalid: INVALID,
  failed: INVALID,
  unknown: UNKNOWN,
};

export function maelstromLines({ grade, directory }: CommandResult): string[] {
  const last = LAST_LINES[grade];
  if (directory === undefined || last === undefined) return [];
  const time = new Date().toISOString().replace(/T(.*)\.(.*)Z/, " $1,$2");
  const results = join(realpathSync(directory), "results.edn");
  return [
    `INFO [${time}] jepsen results - jepsen.store Wrote ${results}`,
    "",
    last,
  ];
}
