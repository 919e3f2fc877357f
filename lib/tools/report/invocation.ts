/**
 * Records the facts about the user's command that a report needs: how to start
 * Gyre again, which program was named, and which variables must stay secret.
 */
import { registerSecrets } from "../../testing/util/shorten.ts";
import type { CommandName } from "../diagnosis/words/note.ts";
import type { NodeCommand } from "../languages/runtime.ts";

/** The arguments with which other commands run the same program and workload. */
export type OtherCommands = Partial<Record<CommandName, readonly string[]>>;

/** The facts about a command that are not part of its run's result. */
export interface Invocation {
  /** The words that start Gyre, for a shell. */
  gyre: string;
  /** The value of `--bin` or `--node`. */
  program: string | undefined;
  /** The time at which the command started, before any build, in ms since 1970. */
  startedMs: number;
  /** The variables from `--env`, or from a script. Only `env.json` stores their values. */
  env?: NodeCommand["env"];
  isVerbose?: boolean;
  /** They are missing for nodes in the simulator. */
  otherCommands?: OtherCommands | undefined;
}

/** Records a command and its start, and registers its secrets: from now on, shortened texts keep no part of them. */
export function startInvocation(
  gyre: string,
  program: string | undefined,
  { env, verbose }: {
    env: Iterable<readonly [string, string]>;
    verbose?: boolean;
  },
): Invocation {
  const variables = Object.fromEntries(env);
  registerSecrets(variables);
  return {
    gyre,
    program,
    startedMs: Date.now(),
    env: variables,
    isVerbose: verbose ?? false,
  };
}
