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
import { isWithin, linesOf } from "../source/span.ts";
import { findBranches } from "./dispatch.ts";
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
/**
 * Captures the name in a statement that gives a variable or a field a number
 * other than 0, or a channel: `self.period = 0.5` or `queue: make(chan int),`.
 */
const SETTING =
  /^(?:(?:const|var|let|mut) )*(?:\w+\.)*(\w+)(?:: \w+)? *(?::?=|:) [^{]*(?:\b[1-9]|\bchan )/;
/** Matches the first line of a list of Go's declarations. */
const OPENS_DECLARATIONS = /^(const|var) \($/;
/** A plain function has at most this many statements. */
const MAX_PLAIN_STATEMENTS = 2;
/** A name or a type with more candidates than this is too ambiguous to follow. */
const MAX_CANDIDATES = 2;

/** A function, a branch of a dispatcher, or the loop of a script. */
export interface Part extends Definition {
  file: string;
  /** Whether the part is only a statement, whose function doesn't matter. */
  isPartial?: boolean;
}

/** A line with code, without its indentation. */
export interface CodeLine {
  file: string;
  line: number;
  text: string;
}

/** Returns a string that is equal for parts which start at the same line. */
export function idOf({ file, from }: Part): string {
  return `${file}:${from}`;
}

/** Keeps the first of the parts that start at the same line. */
export function withoutDuplicates(parts: readonly Part[]): Part[] {
  return [...groupBy(parts, idOf).values()].map(([first]) => first);
}

/** Whether a place is one of a part's lines. */
export function contains(part: Part, { file, line = 0 }: Place): boolean {
  return part.file === file && isWithin(line, part);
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
  /** The statements inside functions that do the same, or create a channel. */
  readonly #settings = new Map<string, Part[]>();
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
   * Returns the functions that are registered for a type.
   *
   * @param nearFile Decides between handlers in several files.
   */
  handlersOf(type: string, nearFile: string): Part[] {
    const inline = this.#definitions.filter(({ handles }) => handles === type);
    const handlers = isNonEmpty(inline) ? inline : this.#findRegistered(type);
    return chooseNearest(handlers, nearFile);
  }

  /**
   * Returns the branches of dispatchers that test for a type.
   *
   * @param nearFile Decides between branches in several files.
   */
  branchesFor(type: string, nearFile: string): Part[] {
    const branches = this.#branches.filter(({ handles }) => handles === type);
    return chooseNearest(branches, nearFile);
  }

  /** Returns a line together with the block that it opens, unless it is outside the program's files. */
  statementAt({ file, line = 0 }: Place): Part | undefined {
    if (file === undefined || !this.#files.has(file)) return undefined;
    const { outline } = this.#sources(file).functions;
    return { file, from: line, to: outline.end(line), isPartial: true };
  }

  linesMatching(pattern: RegExp): CodeLine[] {
    return this.#lines.filter(({ text }) => pattern.test(text));
  }

  /** Returns the functions that a part calls or passes on, except for the handlers that it registers. */
  calleesOf(part: Part): Part[] {
    // A handler of one line shares that line with its own registration.
    const isOneLiner = part.from === part.to;
    return this.#essentialTextOf(part)
      .filter((text) => isOneLiner || !REGISTRATION.test(text))
      .flatMap((text) => this.#findNamedIn(text, part.file));
  }

  /**
   * Returns the definitions of the numbers that a part uses, such as timeouts
   * and limits.
   *
   * @param isFixed Whether a statement inside a function counts as a definition.
   */
  constantsOf(part: Part, isFixed: (setting: Part) => boolean): Part[] {
    const words = new Set(this.#essentialTextOf(part).join(" ").match(/\w+/g));
    return [...words].flatMap((word) => {
      const constants = this.#constants.get(word) ?? [];
      const settings = this.#settings.get(word)?.filter(isFixed) ?? [];
      return chooseNearest([...constants, ...settings], part.file);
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
      this.#addIfConstant(code, { isTopLevel });
    }
    for (const branch of findBranches(withCode, outline, types)) {
      this.#addBranch({ ...branch, file });
    }
  }

  #addIfConstant(
    { file, line, text }: CodeLine,
    { isTopLevel }: { isTopLevel: boolean },
  ): void {
    const [, name] = (isTopLevel ? NUMERIC_CONSTANT : SETTING).exec(text) ?? [];
    if (name === undefined) return;
    const part = { file, from: line, to: line, isPartial: true };
    const byName = isTopLevel ? this.#constants : this.#settings;
    getOrInsert(byName, name, () => []).push(part);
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

  #functionsMatching(pattern: RegExp): Part[] {
    return this.linesMatching(pattern).map((code) =>
      this.#functionAround(code)
    );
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
