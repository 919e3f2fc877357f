/** Changes a request, and keeps its parsed and its raw arguments in step. */
import type { NodeCommand } from "../../tools/languages/runtime.ts";
import {
  type CommandLine,
  type Flags,
  givenValues,
  parseWithoutHelp,
} from "../../util/command_line.ts";
import type { Request } from "./command.ts";
import { commonValues } from "./common_values.ts";
import {
  endOfOptions,
  envFlags,
  programArguments,
  withArguments,
} from "./raw_arguments.ts";

/** The arguments and variables of a program. */
export type Start = Partial<Pick<NodeCommand, "args" | "env">>;

/**
 * Returns a request whose `--bin` names another program, with that program's usual
 * arguments and variables. The user's own arguments replace the usual ones, and so do
 * variables of the same name. A request without `--bin` stays as it is.
 */
export function withProgram<T extends Flags>(
  request: Request<T>,
  bin: string,
  { args: usualArgs = [], env: usualEnv = {} }: Start = {},
): Request<T> {
  const { parsed, args } = request;
  if (!parsed.given.includes("bin")) return request;
  const { env: ownEnv = [] } = commonValues(parsed);
  const ownNames = new Set(ownEnv.map(([name]) => name));
  const addedEnv = Object.entries(usualEnv)
    .filter(([name]) => !ownNames.has(name));
  const hasArguments = parsed.positionals.length + parsed.rest.length > 0;
  const rest = hasArguments ? parsed.rest : [...usualArgs];
  return {
    ...request,
    parsed: {
      ...parsed,
      rest,
      given: addedEnv.length > 0 ? [...parsed.given, "env"] : parsed.given,
      values: { ...parsed.values, bin, env: [...addedEnv, ...ownEnv] },
    },
    args: [
      ...replaceBin(args.slice(0, endOfOptions(args)), bin),
      ...envFlags(Object.fromEntries(addedEnv)),
      ...programArguments(rest),
    ],
  };
}

function replaceBin(options: readonly string[], bin: string): string[] {
  return options.map((arg, index) => {
    if (options[index - 1] === "--bin") return bin;
    return arg.startsWith("--bin=") ? `--bin=${bin}` : arg;
  });
}

/** Adds flags to a request. The request must not have them yet. */
export function withFlags<T extends Flags>(
  line: CommandLine<T>,
  request: Request<T>,
  flags: readonly string[],
): Request<T> {
  const { parsed, args } = request;
  const added = parseWithoutHelp(line, flags);
  return {
    ...request,
    parsed: {
      ...parsed,
      given: [...parsed.given, ...added.given],
      values: { ...parsed.values, ...givenValues(added) },
    },
    args: withArguments(args, flags),
  };
}
