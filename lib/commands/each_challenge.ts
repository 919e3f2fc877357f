/** Runs a command once for each challenge that it names, with the program for that challenge. */
import { CHALLENGES } from "../maelstrom/challenges.ts";
import { withoutLatest } from "../report/store.ts";
import { programsIn } from "../runtimes/programs.ts";
import { BuildFailure, NotOneProgram } from "../runtimes/shared/toolchain.ts";
import { sourceAt } from "../runtimes/source.ts";
import {
  type Arguments,
  type CommandLine,
  type Flags,
  parseFlags,
  runCommand,
  UsageError,
} from "../util/command_line.ts";
import { quoted } from "../util/shell.ts";
import { jsonOf, type Row, tableLines } from "./challenge_table.ts";
import { wasInterrupted } from "./interrupt.ts";
import { type Picked, pickProgram } from "./pick_program.ts";
import { CHALLENGE, TEST, unknownChallenge } from "./test_options.ts";

/** The receiver of a challenge's result. */
export interface Output {
  /** Replaces `console.log`. */
  print(text: string): void;
  /** Sets the result in a table. By default, that is the first line. */
  summarize?(text: string): void;
}

/** A command that takes challenges. */
export interface ChallengeCommand<T extends Flags> {
  line: CommandLine<T>;
  /** The exit codes, from the best to the worst. The second means no verdict. Any other ends the command. */
  codes: readonly number[];
  /** The challenges that it can run, if not all. */
  ids?: readonly string[];
  /** Runs a command line with at most one challenge. */
  run(
    parsed: Arguments<T>,
    args: readonly string[],
    output: Output,
  ): Promise<number>;
}

/** Runs the challenges before the options in turn, and returns the worst exit code. */
export function eachChallenge<T extends Flags>(
  command: ChallengeCommand<T>,
  args: readonly string[],
): Promise<number> {
  const { line, ids: known = [...CHALLENGES.keys()] } = command;
  return runCommand(line, args, (parsed) => {
    // Beside -w, Maelstrom passes numbers and words to the program.
    const hasWorkload = parsed.given.includes("workload");
    const isChallenge = (word: string) =>
      word === "all"
        ? !hasWorkload
        : CHALLENGE.test(word) && (word.length > 1 || !hasWorkload);
    const end = [...args, ""].findIndex((word) => !isChallenge(word));
    const passedOn = parsed.positionals.find((word, i) =>
      i >= end && isChallenge(word) &&
      (word === "all" || i > 0 && word.length > 1 && CHALLENGES.has(word))
    );
    if (passedOn !== undefined) {
      console.error(
        `${line.name}: ${passedOn} is an argument for the program. To run it as a challenge, name it before the options`,
      );
    }
    const named = args.slice(0, end).map((word) => word.toLowerCase());
    if (end < 2 && named[0] !== "all") {
      // After options, gyre test keeps Maelstrom's meaning of a bare number.
      const [word = ""] = parsed.positionals;
      const isLate = !hasWorkload &&
        (word.length > 1 || line.name !== TEST.name);
      const id = end === 1 || isLate ? word.toLowerCase() : "";
      return runOne(command, parsed, args, id);
    }
    const wrong = named.find((id) => id !== "all" && !known.includes(id));
    if (wrong !== undefined) throw unknownChallenge(wrong, known);
    const ids = new Set(named.flatMap((id) => id === "all" ? known : id));
    return runTable(command, parsed, args.slice(end), [...ids], named);
  });
}

/** Runs one test. It picks a program only if the folder's own tools can't. */
async function runOne<T extends Flags>(
  command: ChallengeCommand<T>,
  parsed: Arguments<T>,
  args: readonly string[],
  id: string,
): Promise<number> {
  const output = { print: console.log };
  const bin = String(parsed.values["bin"] ?? "");
  const programs = CHALLENGES.has(id) ? programsIn(bin) : [];
  if (programs.length === 0) return await command.run(parsed, args, output);
  const picked = pickProgram(id, bin, programs);
  const say = (text: string) => console.error(`${command.line.name}: ${text}`);
  try {
    if (sourceAt(bin)) {
      const code = await command.run(parsed, args, output);
      if (programs.length > 1 && picked.program !== undefined) {
        say(
          `this was the default program of ${bin}. For the one named after challenge ${id}, use --bin ${
            quoted(picked.program)
          }`,
        );
      }
      return code;
    }
  } catch (error) {
    if (!(error instanceof NotOneProgram)) throw error;
  }
  const program = programs.length === 1 ? programs[0] : picked.program;
  if (program === undefined) {
    const { candidates } = picked;
    throw new UsageError(
      candidates.length > 0
        ? `--bin: the program for challenge ${id} is unclear: ${
          choose(candidates)
        }`
        : `--bin: no program in ${bin} is named after challenge ${id}: ${
          choose(programs)
        }`,
    );
  }
  say(`the program for challenge ${id} is ${program}`);
  return await runWith(command, withBin(args, program), output);
}

async function runTable<T extends Flags>(
  command: ChallengeCommand<T>,
  { values }: Arguments<T>,
  args: readonly string[],
  ids: readonly string[],
  named: readonly string[],
): Promise<number> {
  const { codes } = command;
  const bin = String(values["bin"] ?? values["node"] ?? "");
  const programs = programsIn(bin);
  const picks = ids.map((id) => pickProgram(id, bin, programs));
  const hasNames = picks.some(({ candidates }) => candidates.length > 0);
  if (programs.length > 1 && !hasNames && !sourceAt(bin)) {
    throw new UsageError(
      `--bin: no program in ${bin} is named after these challenges: ${
        choose(programs)
      }`,
    );
  }
  // The only program gets each challenge that the user has named.
  const isOnly = (id: string) =>
    !hasNames || programs.length === 1 && named.includes(id);
  const only = sourceAt(bin) ? bin : programs[0] ?? bin;
  const rows: Row[] = [];
  for (const [i, id] of ids.entries()) {
    const program = isOnly(id) ? only : picks[i]!.program;
    const unbuilt = rows.find((row) => row.verdict && row.program === program);
    const row = program === undefined
      ? rowWithout(id, picks[i]!, codes[1]!, named.includes(id))
      : unbuilt
      ? { ...unbuilt, id }
      : await runRow(command, id, program, args, program !== bin);
    rows.push(row);
    if (values["json"]) console.log(jsonOf(row));
    else if (program !== undefined) console.error(row.summary);
    if (wasInterrupted() || !codes.includes(row.code ?? 0)) break;
  }
  if (!values["json"]) {
    console.error("");
    console.log(tableLines(rows).join("\n"));
  }
  const others = programs.filter((path) =>
    !rows.some((row) => row.program === path || row.candidates?.includes(path))
  );
  if (named.includes("all") && hasNames && others.length > 0) {
    console.error(`\nNot run: ${others.join(", ")}`);
  }
  const ranks = rows.map(({ code = 0 }) => codes.indexOf(code));
  const isCutShort = wasInterrupted() || ranks.includes(-1);
  return isCutShort ? rows.at(-1)!.code! : codes[Math.max(...ranks)]!;
}

/** Returns the row of a challenge without a program. An unsolved one counts only if the user has named it. */
function rowWithout(
  id: string,
  { candidates }: Picked,
  code: number,
  isNamed: boolean,
): Row {
  const row = { id, program: undefined, code, lines: [] };
  return candidates.length > 0
    ? {
      ...row,
      verdict: "ambiguous",
      candidates,
      summary: `unclear: ${choose(candidates)}`,
    }
    : {
      ...row,
      verdict: "no-program",
      summary: "no program",
      code: isNamed ? code : undefined,
    };
}

async function runRow<T extends Flags>(
  command: ChallengeCommand<T>,
  id: string,
  program: string,
  args: readonly string[],
  isPicked: boolean,
): Promise<Row> {
  if (program !== "") console.error(`== Challenge ${id}: ${program}`);
  const printed: string[] = [];
  let summary: string | undefined;
  try {
    const code = await runWith(command, [id, ...withBin(args, program)], {
      print: (text) => printed.push(...text.split("\n")),
      summarize: (text) => summary = text,
    });
    const lines = printed.map(withoutLatest);
    summary ??= lines[0] ?? "no verdict: see the error above";
    return { id, program, code, summary, lines };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const { cause, message } = error;
    const isUnbuilt = cause instanceof BuildFailure;
    if (!isUnbuilt && !(isPicked && message.startsWith("--bin: "))) throw error;
    return {
      ...{ id, program, code: command.codes.at(-1), verdict: "not-started" },
      summary: isUnbuilt ? "doesn't build" : "can't start",
      lines: [message, ...isUnbuilt ? cause.output.split("\n") : []],
    };
  }
}

function runWith<T extends Flags>(
  { line, run }: ChallengeCommand<T>,
  args: readonly string[],
  output: Output,
): Promise<number> {
  return run(parseFlags(line, args) as Arguments<T>, args, output);
}

/** Replaces the value of `--bin`, so that stored and printed commands name the program. */
function withBin(args: readonly string[], program: string): string[] {
  const end = [...args, "--"].indexOf("--");
  return args.map((arg, i) => {
    if (i < end && args[i - 1] === "--bin") return program;
    return i < end && arg.startsWith("--bin=") ? `--bin=${program}` : arg;
  });
}

function choose(programs: readonly string[]): string {
  const paths = programs.map(quoted).join(", ");
  return programs.length > 1
    ? `name one of ${paths}`
    : `name ${paths} if you mean it`;
}
