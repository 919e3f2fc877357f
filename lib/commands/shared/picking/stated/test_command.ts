/** Recognises a `maelstrom test` command, and tells which challenges it means. */
import { parseArgs } from "node:util";
import {
  CHALLENGES,
  workloadOf,
} from "../../../../testing/maelstrom/challenges.ts";
import { toOptionsConfig } from "../../../../util/command_line.ts";
import { TEST } from "../../test_options/flags.ts";
import { partsNamedIn } from "../path_clues.ts";
import { UNKNOWN } from "./lines.ts";
import type { Step } from "./steps.ts";

const MAELSTROM = RegExp(`(maelstrom[\\w.-]*|lein run|${UNKNOWN})$`, "i");
const OPTIONS = toOptionsConfig(TEST.flags);

export interface TestCommand {
  bin: string;
  args: string[];
  /** The challenges that it may mean. They all have the same workload. */
  ids: string[];
}

export function testCommandOf(step: Step): TestCommand | undefined {
  const { words, label, file } = step;
  const start = words.indexOf("test");
  if (start < 1 || /^(echo|printf)$/.test(words[0]!)) return;
  if (!MAELSTROM.test(words.slice(0, start).join(" "))) return;
  const end = [...words, "--"].indexOf("--", start);
  const { values, positionals } = parseArgs({
    args: words.slice(start + 1, end),
    options: OPTIONS,
    strict: false,
  });
  // Maelstrom also passes on words without "--". Several of them are usually
  // prose or a mistyped option.
  if (!/^([a-z][\w-]*)?$/i.test(positionals.join(" "))) return;
  const { bin, workload } = values;
  const all = [...CHALLENGES.keys()].filter((id) =>
    workloadOf(id) === workload
  );
  if (typeof bin !== "string" || all.length === 0) return;
  const args = [...positionals, ...words.slice(end + 1)];
  const parts = partsFor(values);
  let ids = all.filter((id) => all.length === 1 || parts.includes(id));
  for (const name of [label, file.name, args.join(" "), bin]) {
    const named = partsNamedIn(name, all[0]![0]!);
    // A target called "3e" means 3e, whatever its options.
    if (name === label && named.some((id) => name.includes(id))) ids = named;
    const both = ids.filter((id) => named.includes(id));
    if (both.length > 0) return { bin, args, ids: both };
  }
  return { bin, args, ids };
}

/** Returns the parts of challenges 3, 5 and 6 that fit some options. */
function partsFor(values: Record<string, unknown>): string[] {
  const listed = values["nodes"]?.toString().split(",").length;
  const nodes = Number(values["node-count"] ?? listed ?? 5);
  if (nodes === 1) return ["3a", "5a", "6a"];
  return [
    ...nodes >= 20 ? ["3d", "3e"] : [values["nemesis"] ? "3c" : "3b"],
    ...["5b", "5c"],
    values["consistency-models"] === "read-uncommitted" ? "6b" : "6c",
  ];
}
