/** The means with which a command prepares all of its tasks. */
import type { Flags } from "../../util/command_line.ts";
import { builder } from "../build.ts";
import type { ChallengeCommand, Workshop } from "./command.ts";

export function workshopOf<T extends Flags, Options>(
  { line, gyre = "gyre" }: ChallengeCommand<T, Options>,
): Workshop {
  const warnings = new Set<string>();
  return {
    build: builder(),
    gyre,
    warn(text) {
      if (!warnings.has(text)) console.error(`${line.name}: ${text}`);
      warnings.add(text);
    },
  };
}
