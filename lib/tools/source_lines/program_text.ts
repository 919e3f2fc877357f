/**
 * Looks up handlers and called functions in the text of a program's files, with
 * regular expressions. The results only choose which code to quote, so a wrong
 * match wastes some rows, but makes no claim false.
 *
 * A dispatcher is a `switch` or a chain of `if`s on the type of a message.
 */
import { dirname } from "node:path";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { groupBy } from "../../util/group_by.ts";
import { isNonEmpty } from "../../util/non_empty.ts";
import type { Place } from "../languages/shared/place.ts";
import { type Definition, REGISTRATION } from "../source/functions.ts";
import { essentialLines } from "../source/routine.ts";
import { linesOf } from "../source/span.ts";
import { findBranches, isHandlerName, mentionsType } from "./dispatch.ts";
import { keyOf } from "./place_key.ts";
import type { SourceFiles } from "./source_files.ts";

/** Matches after a name that is called, as in `load(` or `load[T](`. */
const AFTER_CALLED_NAME = /(?:\[\w+\])?\(/;
/** Matches after a name that is passed on, as in `Thread(target=self.gossip)` or `"read": total,`. */
const AFTER_PASSED_NAME = /(?<=(?:target=|, |: |\()[\w.]+)(?:[,)]|$)/;
/** Captures the `.` or `::` before such a name, and the name. */
const REFERENCE = new RegExp(
  String
    .raw`(\.|::)?\b(\w+)(?=${AFTER_CALLED_NAME.source}|${AFTER_PASSED_NAME.source})`,
  "g",
);
/** Matches the first line of a method: `func (s *Server)`, `fn poll(&self` or `async poll(`. */
const METHOD = /^func \(|\(&?(mut )?self\b|^(async )?#?\w+\(/;
/** Matches an arrow function or a lambda. */
const CLOSURE = /=>|\blambda\b/;
/** Matches a line that starts a thread, a task or a timer. */
const STARTS_TASK =
  /^go |\b(Thread|Timer|create_task|spawn|setInterval|every)\(/;
/** Matches a line that waits for some time. */
const SLEEPS = /\b(sleep|tick|NewTicker)\(/i;
/** Matches a call such as `send(`, `sendTo(`, `rpc(` or `SyncRPC(`. */
const SENDS = /\b(send|(sync_?)?rpc)\w*\(/i;
const READS_INPUT = /\bstdin\b|\binput\(\)/i;
/** Matches a line with a condition, a loop or the handling of an error. */
const DECIDES = /\b(if|for|while|loop|switch|select|match|try|except|catch)\b/;
/** Matches a line whose statement goes on in the next one. */
const UNFINISHED = /[,([{]$/;
/** Matches a statement that only takes or releases a lock. */
const LOCKS = /^(defer )?[\w.]+\.R?(Lock|Unlock)\(\)$|^(async )?with [\w.]+:$/;
/** Matches the statement of a getter or a counter, such as `return s.peers` or `count += 1`. */
const GETS_OR_COUNTS = /^(return [\w.#]+|[\w.#]+(\+\+| \+= 1));?$/;
/** Captures the name in `RETRY_MS = 100` or `const wait time.Duration = 5 * time.Second`. */
const NUMERIC_CONSTANT =
  /^(?:(?:pub|export|const|static|var|let) )*(\w+)(?::? +[\w.]+)? += .*\b\d/;
/** Matches the first line of a list of Go's declarations. */
const OPENS_DECLARATIONS = /^(const|var) \($/;
/** A plain function has at most this many statements. */
const MAX_PLAIN_STATEMENTS = 2;
/** A name or a type with more candidates than this is too ambiguous to follow. */
const MAX_CANDIDATES = 2;

/** A function, a branch of a dispatcher, or the loop of a script. */
export interface Part extends Definition {
  file: string;
}

interface CodeLine {
  file: string;
  line: number;
  text: string;
}

/** Returns a string that is equal for parts which start at the same line. */
export function idOf({ file, from }: Part): string {
  return `${file}:${from}`;
}

/**
 * An index of the functions and the dispatchers' branches in a program's files.
 */
export class ProgramText {
  readonly #sources: SourceFiles;
  readonly #files = new Set<string>();
  readonly #lines: CodeLine[] = [];
  readonly #definitions: Part[] = [];
  readonly #definitionsByName: ReadonlyMap<string | undefined, readonly Part[]>;
  readonly #branches: Part[] = [];
  /** The top-level statements that give a name to a number, by that name. */
  readonly #constants = new Map<string, Part[]>();
  /** The outermost branch around each line, by the key of its place. */
  readonly #branchAt = new Map<string, Part>();
  // Without these two caches, a long file would take quadratic time.
  readonly #resolvedNames = new Map<string, Part[]>();
  readonly #essentialTexts = new Map<string, string[]>();

  /**
   * Reads the files of a program, and indexes their functions by name.
   *
   * @param types The types of the messages that the nodes have handled.
   */
  constructor(
    files: Iterable<string>,
    types: readonly string[],
    sources: SourceFiles,
  ) {
    this.#sources = sources;
    for (const file of files) this.#addFile(file, types);
    this.#definitionsByName = groupBy(this.#definitions, ({ name }) => name);
  }

  /** Returns the function around a place, unless that is outside the program's files. */
  functionAt({ file, line = 0 }: Place): Part | undefined {
    if (file === undefined || !this.#files.has(file)) return undefined;
    return this.#functionAround({ file, line });
  }

  functionsNamed(name: string): readonly Part[] {
    return this.#definitionsByName.get(name) ?? [];
  }

  /** Returns the branch of a dispatcher around a place, or else its function. */
  partAt(place: Place): Part | undefined {
    return this.#branchAt.get(keyOf(place)) ?? this.functionAt(place);
  }

  /**
   * Returns the code that is registered for a type, that is named after it, or that tests for it.
   *
   * @param nearFile Decides between handlers in several files.
   */
  handlersOf(type: string, nearFile: string): Part[] {
    const isForType = ({ handles }: Part) => handles === type;
    const byCertainty = [
      this.#definitions.filter(isForType),
      this.#findRegistered(type),
      this.#definitions.filter((part) => this.#isNamedAfter(part, type)),
      this.#branches.filter(isForType),
      // The methods in a table of handlers have the bare names of their types.
      this.functionsNamed(type),
    ];
    const best = byCertainty.find(isNonEmpty) ?? [];
    return chooseNearest(best, nearFile);
  }

  /** Returns the functions that a part calls or passes on, except for the handlers that it registers. */
  calleesOf(part: Part): Part[] {
    // A handler of one line shares that line with its own registration.
    const isOneLiner = part.from === part.to;
    return this.#essentialTextOf(part)
      .filter((text) => isOneLiner || !REGISTRATION.test(text))
      .flatMap((text) => this.#findNamedIn(text, part.file));
  }

  /** Returns the definitions of the numbers that a part uses, such as timeouts and limits. */
  constantsOf(part: Part): Part[] {
    const words = new Set(this.#essentialTextOf(part).join(" ").match(/\w+/g));
    return [...words].flatMap((word) =>
      chooseNearest(this.#constants.get(word) ?? [], part.file)
    );
  }

  /** Returns the functions that run in threads, tasks and timers, or that sleep. */
  background(): Part[] {
    return this.#lines.flatMap((code) => {
      if (SLEEPS.test(code.text)) return this.#functionAround(code);
      return STARTS_TASK.test(code.text) ? this.#findStarted(code) : [];
    });
  }

  /** Returns the functions with a line that seems to send a message. */
  senders(): Part[] {
    return this.#functionsMatching(SENDS);
  }

  /** Returns the code that reads the input. */
  loops(): Part[] {
    return this.#functionsMatching(READS_INPUT);
  }

  /**
   * Cuts the branches of a dispatcher out of a part, and returns the pieces
   * between them. Each piece ends with the first line of the next branch, which
   * has its condition. A handler stays whole.
   */
  withoutBranches(part: Part): Part[] {
    if (part.handles) return [part];
    const { outline } = this.#sources(part.file).functions;
    const pieces: Part[] = [];
    let rest = part;
    for (const { file, from, to } of this.#branches) {
      const isInRest = file === part.file && rest.from <= from && to <= rest.to;
      if (!isInRest) continue;
      pieces.push({ ...rest, to: from });
      rest = { ...rest, from: outline.nextCode(to) };
    }
    return rest.from <= rest.to ? [...pieces, rest] : pieces;
  }

  /** Whether a part is a named function that is short, and decides nothing. */
  isPlain(part: Part): boolean {
    if (part.name === undefined) return false;
    let statements = 0;
    for (const text of this.#essentialTextOf(part)) {
      if (!UNFINISHED.test(text)) statements++;
      if (statements > MAX_PLAIN_STATEMENTS || DECIDES.test(text)) return false;
    }
    return true;
  }

  /** Whether a function is only a getter, a counter, or a declaration in a trait. */
  isTrivial(part: Part): boolean {
    const { file, from, to } = part;
    const isRust = /\bfn /.test(this.#textAt(file, from));
    if (isRust && this.#textAt(file, to).endsWith(";")) return true;
    const [statement = "", ...others] = this.#essentialTextOf(part)
      .filter((text) => !LOCKS.test(text));
    return others.length === 0 && GETS_OR_COUNTS.test(statement);
  }

  #addFile(file: string, types: readonly string[]): void {
    const { lines, functions: { outline, all } } = this.#sources(file);
    const withCode = linesOf({ from: 1, to: lines.length })
      .filter((line) => outline.hasCode(line));
    if (withCode.length > 0) this.#files.add(file);
    for (const definition of all) {
      this.#definitions.push({ ...definition, file });
    }
    for (const line of withCode) {
      const code = { file, line, text: outline.text(line) };
      this.#lines.push(code);
      const parent = outline.parent(line);
      const isTopLevel = parent === 0 ||
        OPENS_DECLARATIONS.test(outline.text(parent));
      if (isTopLevel) this.#addIfConstant(code);
    }
    for (const branch of findBranches(withCode, outline, types)) {
      this.#addBranch({ ...branch, file });
    }
  }

  #addIfConstant({ file, line, text }: CodeLine): void {
    const [, name] = NUMERIC_CONSTANT.exec(text) ?? [];
    if (name === undefined) return;
    const part = { file, from: line, to: line };
    getOrInsert(this.#constants, name, () => []).push(part);
  }

  #addBranch(branch: Part): void {
    const { file, from } = branch;
    this.#branches.push(branch);
    const isNested = this.#branchAt.has(keyOf({ file, line: from }));
    if (isNested) return;
    for (const line of linesOf(branch)) {
      this.#branchAt.set(keyOf({ file, line }), branch);
    }
  }

  /** Returns the handlers in lines such as `n.Handle("read", s.sum)` and `"read": total,`. */
  #findRegistered(type: string): Part[] {
    return this.#lines
      .filter(({ text }) => registersType(text, type))
      .flatMap((code) => {
        const { file, text } = code;
        // `Functions` doesn't list Python's lambdas or the closures in a table,
        // so quote the code around such a handler.
        const isInlineHandler = CLOSURE.test(text);
        if (isInlineHandler) return this.#functionAround(code);
        // The names before the type belong to the registration itself.
        const fromType = text.slice(text.indexOf(type));
        return this.#findNamedIn(fromType, file);
      });
  }

  /**
   * Whether a function is named after a type, as `on_read` is. A name that
   * doesn't look like a handler's, such as `read`, counts only below a decorator.
   */
  #isNamedAfter({ file, from, name = "" }: Part, type: string): boolean {
    if (!mentionsType(name, type)) return false;
    const hasDecorator = this.#textAt(file, from - 1).startsWith("@");
    return isHandlerName(name) || hasDecorator;
  }

  /** Returns the code that a line starts: the closure that it opens, or else the functions that it names. */
  #findStarted(code: CodeLine): Part[] {
    const around = this.#functionAround(code);
    const opensClosure = around.from === code.line && around.to > code.line;
    return opensClosure ? [around] : this.#findNamedIn(code.text, code.file);
  }

  #functionsMatching(pattern: RegExp): Part[] {
    return this.#lines.filter(({ text }) => pattern.test(text))
      .map((code) => this.#functionAround(code));
  }

  #functionAround({ file, line }: Omit<CodeLine, "text">): Part {
    return { ...this.#sources(file).functions.around(line), file };
  }

  #essentialTextOf(part: Part): string[] {
    const { file, from, to } = part;
    return getOrInsert(this.#essentialTexts, `${from} ${to} ${file}`, () => {
      const lines = essentialLines(this.#sources(file).functions, part);
      return lines.map((line) => this.#textAt(file, line));
    });
  }

  #textAt(file: string, line: number): string {
    return this.#sources(file).functions.outline.text(line);
  }

  /** Returns the functions to which a line of a file refers. */
  #findNamedIn(text: string, file: string): Part[] {
    const references = [...text.matchAll(REFERENCE)];
    return references.flatMap(([reference, accessor, name]) =>
      getOrInsert(
        this.#resolvedNames,
        `${reference} ${file}`,
        () => this.#resolve(name, accessor, file),
      )
    );
  }

  /**
   * Returns the functions that a name may refer to. A name without `.` or `::`
   * before it can't be a method. After a dot, it is a method, or a function of
   * another file.
   */
  #resolve(
    name: string | undefined,
    accessor: string | undefined,
    callerFile: string,
  ): Part[] {
    const namesakes = this.#definitionsByName.get(name) ?? [];
    const fitting = namesakes.filter(({ file, from }) => {
      const isMethod = METHOD.test(this.#textAt(file, from));
      if (isMethod) return accessor !== undefined;
      return accessor !== "." || file !== callerFile;
    });
    return chooseNearest(fitting, callerFile);
  }
}

/** Whether a line registers a handler for a type, by a call or as an entry of a table. */
function registersType(text: string, type: string): boolean {
  const [, registeredType] = REGISTRATION.exec(text) ?? [];
  return registeredType === type || text.startsWith(`"${type}": `);
}

/** Prefers the parts in a file, and then those in its folder. Returns none if too many are left. */
function chooseNearest(parts: readonly Part[], nearFile: string): Part[] {
  const inFile = parts.filter(({ file }) => file === nearFile);
  const inFolder = parts.filter(({ file }) =>
    dirname(file) === dirname(nearFile)
  );
  const nearest = [inFile, inFolder].find(isNonEmpty) ?? parts;
  return nearest.length <= MAX_CANDIDATES ? [...nearest] : [];
}
