/**
 * Combines all that a repeat shows about the user's code: its text, the stacks
 * of its messages, and its line counts.
 *
 * A part is a function, or one branch of a dispatcher. A helper only passes
 * messages on.
 */
import { typeLabelOf } from "../../testing/causes/messages/message.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import type { Stack } from "../languages/shared/observer.ts";
import { isOwnFile } from "../languages/shared/own_files.ts";
import { Helpers } from "./helpers.ts";
import type { Repeat } from "./failed_repeat.ts";
import { type Part, ProgramText, withoutDuplicates } from "./program_text.ts";
import { RunCounts } from "./run_counts.ts";
import type { SenderIndex } from "./senders.ts";
import type { SourceFiles } from "./source_files.ts";

/** The search for callees stops after this many parts. */
const MAX_REACHED = 12;
/** The largest number of constants that are returned for one part. */
const MAX_CONSTANTS = 5;
/** The largest number of types whose branches are looked for. A faulty node may invent one for each message. */
const MAX_TYPES = 50;

/** The user's code in one repeat. */
export class CodeIndex {
  readonly run: Repeat;
  readonly stacks: SenderIndex;
  readonly text: ProgramText;
  readonly helpers: Helpers;
  readonly counts: RunCounts;

  constructor(
    run: Repeat,
    stacks: SenderIndex,
    sources: SourceFiles,
  ) {
    const types = listHandledTypes(run.table);
    this.run = run;
    this.stacks = stacks;
    this.text = new ProgramText(listOwnFiles(run), types, sources);
    this.counts = new RunCounts(run, sources);
    this.helpers = new Helpers(run.table, stacks, this.text, this.counts);
  }

  /** Returns the parts on the stack that sent message number `m`, without helpers. */
  sendersOf(m: number | undefined): Part[] {
    return this.partsOn(this.helpers.strip(this.stacks.trimmedStackOf(m)));
  }

  /** Returns the parts on a stack, except those in the files of helpers. */
  partsOn(stack: Stack): Part[] {
    return stack
      .flatMap((place) => this.text.partAt(place) ?? [])
      // A caller that ran only in the set-up has only started the sender.
      .filter((part, i) => i === 0 || this.counts.phaseOf(part) !== "set-up")
      .filter(({ file }) => !this.helpers.hasFile(file));
  }

  /**
   * Returns the functions that some code calls, directly or not. Functions with
   * a condition or a loop are more likely to be wrong, and come first.
   */
  calleesOf(
    parts: readonly Part[],
    accepts: (callee: Part) => boolean = () => true,
  ): Part[] {
    // A set's iterator also visits the items that are added on the way.
    const reached = new Set(parts);
    for (const part of reached) {
      if (reached.size > MAX_REACHED) break;
      for (const callee of this.text.calleesOf(part)) {
        if (this.helpers.has(callee) || this.text.isTrivial(callee)) continue;
        if (accepts(callee)) reached.add(callee);
      }
    }
    const rankOf = (part: Part) => this.text.isPlain(part) ? 1 : 0;
    return [...reached].slice(parts.length)
      .sort((a, b) => rankOf(a) - rankOf(b));
  }

  /** Returns the definitions of a part's numbers, including those that only the set-up assigns. */
  constantsOf(part: Part): Part[] {
    const isFixed = ({ file, from: line }: Part) => {
      const phase = this.counts.phaseOfLines(file, [line]);
      // A field in a long literal has no count of its own.
      const around = this.text.functionAt({ file, line });
      const isInside = phase === "unknown" && around !== undefined;
      return (isInside ? this.counts.phaseOf(around) : phase) === "set-up";
    };
    const direct = this.text.constantsOf(part, isFixed);
    // A definition such as `make(chan int, size)` may name another one.
    const indirect = direct.flatMap((one) =>
      this.text.constantsOf(one, isFixed)
    );
    return withoutDuplicates([...direct, ...indirect]).slice(0, MAX_CONSTANTS);
  }

  /** Returns the loops that read the input, except for one-liners, unused ones, and those in the files of helpers. */
  mainLoops(): Part[] {
    return this.text.loops().filter((loop) =>
      loop.from < loop.to && !this.helpers.hasFile(loop.file) &&
      this.counts.phaseOf(loop) !== "never"
    );
  }
}

/** Returns the user's files that any observer, or the failed check, has named. */
function listOwnFiles({ processes, problem }: Repeat): string[] {
  const reports = processes.flatMap(({ report }) => report ?? []);
  const files = reports.flatMap(({ files = [], stacks, counts = [] }) => [
    ...files,
    ...[...stacks.flat(), ...counts].flatMap(({ file }) => file ?? []),
  ]);
  const named = (problem.places ?? []).map(({ file }) => file);
  return [...new Set([...files, ...named])].filter(isOwnFile);
}

/** Returns the types of the messages that clients and nodes have sent to nodes. */
function listHandledTypes(table: MessageTable): string[] {
  const types = table.messages
    .filter(({ src, dest }) =>
      table.roleOf(dest) === "node" && table.roleOf(src) !== "service"
    )
    .map(({ body }) => typeLabelOf(body));
  return [...new Set(types)].slice(0, MAX_TYPES);
}
