/** `gyre test --node` takes a file, as in `gyre sim`, or a node's id, as in Maelstrom. */
import { existsSync } from "node:fs";
import { hasSourceName } from "../../tools/languages/runtimes.ts";
import { isFile } from "../../tools/languages/shared/folders.ts";
import {
  type Arguments,
  type Flags,
  UsageError,
} from "../../util/command_line.ts";
import { commonValues } from "./common_values.ts";
import { endOfOptions } from "./raw_arguments.ts";

/**
 * Replaces `--node FILE` with `--bin FILE`.
 *
 * @throws {UsageError} The file is missing, or the arguments name two programs.
 */
export function withNodeAsBin<T extends Flags>(
  parsed: Arguments<T>,
  args: readonly string[],
): readonly string[] {
  const { node: names } = commonValues(parsed);
  // Only in `gyre test` is `--node` a list.
  if (names === undefined || typeof names === "string") return args;
  const hasBin = parsed.given.includes("bin");
  // With --bin or several names, the command line may be written for Maelstrom,
  // where a name with a dot is a host. Then only a source file's name counts as a file.
  const mayNameHosts = hasBin || names.length !== 1;
  const [file, secondFile] = names.filter((name) =>
    hasSourceName(name) || (!mayNameHosts && looksLikePath(name))
  );
  if (file === undefined) return args;
  const flag = parsed.labels["node"]; // as typed: -n or --node
  if (hasBin || secondFile !== undefined) {
    const other = hasBin ? "--bin" : `${flag} ${secondFile}`;
    throw new UsageError(`use ${other} or ${flag} ${file}, not both`);
  }
  if (!existsSync(file)) {
    throw new UsageError(
      `${flag}: ${file} does not exist. If it is a node's id, use --nodes`,
    );
  }
  return replaceFlag(args, file);
}

/** Replaces each spelling of `--node FILE`. */
function replaceFlag(args: readonly string[], file: string): string[] {
  const end = endOfOptions(args);
  return args.flatMap((arg, i) => {
    if (i >= end) return arg;
    const containsFile = arg === `--node=${file}` || arg === `-n${file}`;
    if (containsFile) return ["--bin", file];
    const isNodeFlag = arg === "--node" || arg === "-n";
    return isNodeFlag && args[i + 1] === file ? "--bin" : arg;
  });
}

function looksLikePath(name: string): boolean {
  return /[./\\]/.test(name) || isFile(name);
}
