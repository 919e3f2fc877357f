/** The messages that tell the user which program Gyre has chosen, or why it can't choose one. */
import { plainText } from "../../tools/util/plain_text.ts";
import { ProgramError } from "../../tools/languages/shared/program_errors.ts";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import { quoted } from "../../tools/util/shell.ts";
import type { Start } from "../challenges/edit_request.ts";
import { isProgram, isRunnable } from "./main_program.ts";
import { fits, type NamedFile, type Stated } from "./pick_program.ts";

/** A program, and the place from which Gyre has its settings. */
export interface ChosenProgram {
  program: string | undefined;
  /** The program's arguments and variables in one of the repository's own commands. */
  stated?: Stated | undefined;
  /** The program's arguments and variables in `gyre.json`. */
  saved?: Start | undefined;
  /** The flags of Gyre that `gyre.json` has for the challenge. */
  options?: readonly string[];
}

/** Describes a program with its variables, arguments and saved options, and the place of the command that states it. */
export function describeProgram(
  { program = "", stated, saved, options = [] }: ChosenProgram,
): string {
  const start = stated ?? saved;
  const args = start?.args ?? [];
  const variables = Object.entries(start?.env ?? {})
    .map(([name, value = ""]) => `${name}=${quoted(value)}`);
  const words = [...variables, program, ...args.map(quoted)];
  if (stated) words.push(`(${stated.origin.file}:${stated.origin.line})`);
  if (options.length > 0) words.push(`(${options.map(quoted).join(" ")})`);
  return plainText(words.join(" "));
}

/** Tells the user how to run one of the candidates. A single candidate is doubtful, or Gyre would have run it. */
export function adviceOn(candidates: readonly string[]): string {
  if (candidates.length === 0) return "name the program itself";
  const paths = candidates.map(quoted).join(", ");
  return candidates.length > 1
    ? `name one of ${paths}`
    : `name ${paths} if you mean it`;
}

/** Gyre can't choose a program, but knows a likely one. The caller can suggest the command that records it. */
export class UnclearProgram extends ProgramError {
  readonly challenge: string;
  readonly candidate: string;

  constructor(
    message: string,
    challenge: string,
    candidate: string,
    candidates: readonly string[],
  ) {
    super(message, candidates);
    this.challenge = challenge;
    this.candidate = candidate;
  }
}

/** Creates the error for a challenge that several programs, or a doubtful one, may solve. */
export function unclearProgramError(
  id: string,
  candidates: Readonly<NonEmpty<string>>,
): ProgramError {
  const advice = adviceOn(candidates);
  const problem = `the program for challenge ${id} is unclear: ${advice}`;
  return new UnclearProgram(problem, id, candidates[0], candidates);
}

/** Creates the error for a folder in which no program is named after the challenges. */
export function noProgramError(
  bin: string,
  ids: readonly string[],
  files: readonly NamedFile[],
): ProgramError {
  const challenges = ids.length === 1
    ? `challenge ${ids[0]}`
    : "these challenges";
  const candidates = files
    .filter((file) => isRunnable(file) || ids.some((id) => fits(file, id)))
    .map(({ path }) => path);
  const advice = adviceOn(candidates);
  const problem =
    `no program in ${bin} is named after ${challenges}: ${advice}`;
  const likely = files.find(isLikelyNode);
  return likely && isNonEmpty(ids)
    ? new UnclearProgram(problem, ids[0], likely.path, candidates)
    : new ProgramError(problem, candidates);
}

/** Whether a program suits the example in an error: it reads its input, and belongs to no other challenge. */
function isLikelyNode(file: NamedFile): boolean {
  return isProgram(file) && !file.isTool && !file.ignoresInput &&
    file.numbers.length === 0;
}
