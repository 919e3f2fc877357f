/** Shares builds and warnings between the tasks of one command. */
import { warnOfForeignFiles } from "../../tools/languages/shared/ownership.ts";
import type { Flags } from "../../util/command_line.ts";
import { createBuilder } from "../program/build.ts";
import { takeNewNotes } from "../shared/round/round.ts";
import type { ChallengeCommand, Workshop } from "./command.ts";

/** Creates a workshop that builds each program once, and prints each warning once. */
export function createWorkshop<T extends Flags, Options>(
  { line, gyre = "gyre", round }: ChallengeCommand<T, Options>,
): Workshop {
  const warnings = new Set<string>();
  const note = (text: string) => {
    for (const fresh of takeNewNotes(round, [text])) console.error(fresh);
  };
  const warn = (text: string) => {
    if (!warnings.has(text)) note(`${line.name}: ${text}`);
    warnings.add(text);
  };
  warnOfForeignFiles(warn);
  return { build: createBuilder(note), gyre, warn };
}
