/** Looks up handlers and callees in the text of the program's files. A wrong match only costs rows, as no sentence rests on it. */
import { dirname } from "node:path";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { groupBy } from "../../util/group_by.ts";
import type { Place } from "../languages/shared/place.ts";
import { type Definition, REGISTRATION } from "../source/functions.ts";
import { linesOf } from "../source/span.ts";
import { essentialLines } from "../source/routine.ts";
import type { Outline } from "../source/outline.ts";
import { keyOf } from "./senders.ts";
import type { SourceFiles } from "./source_files.ts";

/** Matches a name that is called or passed on, and a dot before it. */
const REFERENCE =
  /(\.|::)?\b(\w+)(?=(?:\[\w+\])?\(|(?<=(?:target=|, |: |\()[\w.]+)(?:[,)]|$))/g;
/** Matches the first line of a method. */
const METHOD = /^func \(|\(&?(mut )?self\b|^(async )?#?\w+\(/;
/** Matches a line that opens one branch of a dispatcher, and captures what it tests for. */
const BRANCH =
  /^case (.*):|^(?:\} else |el)?if\b.*?(?:===?| in) (.*)|^(\w+::\w+|"\w+")(?=.*=>| \{$)/;
/** Matches the words around the type in the name of a handler, or of a type's constant. */
const AFFIX = /^(on|handle|process|(msg|message)?type)|(handler|type)$/;
/** Matches a line that starts a thread, a task or a timer. */
const STARTS = /^go |\b(Thread|Timer|create_task|spawn|setInterval|every)\(/;
const SLEEPS = /\b(sleep|tick|NewTicker)\(/i;
const SENDS = /\b(send|(sync_?)?rpc)\w*\(/i;
const DECIDES = /\b(if|for|while|loop|switch|select|match|try|except|catch)\b/;
/** A function that only sends has at most this many statements. */
const MAX_HELPER_STATEMENTS = 2;
/** A name with more definitions than this says nothing. */
const MAX_NAMESAKES = 2;

/** A function, a branch of a dispatcher, or the loop of a script. */
export interface Part extends Definition {
  file: string;
}

export class ProgramText {
  readonly #sources: SourceFiles;
  readonly #files = new Set<string>();
  readonly #lines: { file: string; line: number; text: string }[] = [];
  readonly #definitions: Part[] = [];
  readonly #namesakes: ReadonlyMap<string | undefined, readonly Part[]>;
  readonly #branches: Part[] = [];
  /** The outermost branch around each line, by the key of its place. */
  readonly #branchAt = new Map<string, Part>();
  /** The results of two searches that many lines ask for. */
  readonly #meanings = new Map<string, Part[]>();
  readonly #code = new Map<string, string[]>();

  /** @param types The types of the messages that the nodes have handled. */
  constructor(
    files: Iterable<string>,
    types: readonly string[],
    sources: SourceFiles,
  ) {
    this.#sources = sources;
    for (const file of files) this.#addFile(file, types);
    this.#namesakes = groupBy(this.#definitions, ({ name }) => name);
  }

  #addFile(file: string, types: readonly string[]): void {
    const { lines, functions: { outline, all } } = this.#sources(file);
    const code = linesOf({ from: 1, to: lines.length })
      .filter((line) => outline.hasCode(line));
    if (code.length > 0) this.#files.add(file);
    for (const definition of all) {
      this.#definitions.push({ ...definition, file });
    }
    for (const line of code) {
      this.#lines.push({ file, line, text: outline.text(line) });
    }
    for (const branch of findBranches(code, outline, types)) {
      const part = { ...branch, file };
      this.#branches.push(part);
      if (this.#branchAt.has(keyOf({ file, line: part.from }))) continue;
      for (const line of linesOf(part)) {
        this.#branchAt.set(keyOf({ file, line }), part);
      }
    }
  }

  functionAt({ file = "", line = 0 }: Place): Part | undefined {
    if (!this.#files.has(file)) return undefined;
    return { ...this.#sources(file).functions.around(line), file };
  }

  /** Returns the branch of a dispatcher around a place, or else its function. */
  partAt(place: Place): Part | undefined {
    return this.#branchAt.get(keyOf(place)) ?? this.functionAt(place);
  }

  /** Returns the code that is registered for a type, that tests for it, or that is named after it. */
  handlersOf(type: string, near: string): Part[] {
    const registered = this.#lines
      .filter(({ text }) =>
        REGISTRATION.exec(text)?.[1] === type || text.startsWith(`"${type}": `)
      )
      .flatMap((place) => {
        const around = this.functionAt(place)!;
        const named = this.#namedIn(
          place.text.slice(place.text.indexOf(type)),
          place.file,
        );
        return /=>|\blambda\b/.test(place.text) ? around : named;
      });
    const named = this.#definitions.filter(({ file, from, name = "" }) =>
      namesType(name, type) &&
      (AFFIX.test(bare(name)) || this.#textAt(file, from - 1).startsWith("@"))
    );
    const isFor = ({ handles }: Part) => handles === type;
    const ways = [
      this.#definitions.filter(isFor),
      registered,
      named,
      this.#branches.filter(isFor),
      // The methods in a table of handlers have the bare names of their types.
      this.#namesakes.get(type) ?? [],
    ];
    return nearest(ways.find(({ length }) => length > 0) ?? [], near);
  }

  calleesOf(part: Part): Part[] {
    return this.#codeOf(part).filter((text) =>
      !REGISTRATION.test(text) || part.from === part.to
    )
      .flatMap((text) => this.#namedIn(text, part.file));
  }

  /** Returns the functions that run in threads, tasks and timers, or that sleep. */
  background(): Part[] {
    return this.#lines.filter(({ text }) =>
      STARTS.test(text) || SLEEPS.test(text)
    ).flatMap(
      (place) => {
        const around = this.functionAt(place)!;
        const isClosure = around.from === place.line && around.to > place.line;
        return isClosure || SLEEPS.test(place.text)
          ? around
          : this.#namedIn(place.text, place.file);
      },
    );
  }

  /** Returns the functions with a line that seems to send a message. */
  senders(): Part[] {
    return this.#lines.filter(({ text }) => SENDS.test(text))
      .flatMap((place) => this.functionAt(place) ?? []);
  }

  /** Returns the code that reads the input. */
  loops(): Part[] {
    return this.#lines.filter(({ text }) => /\bstdin\b|\binput\(\)/i.test(text))
      .flatMap((place) => this.functionAt(place)!);
  }

  /** Cuts the branches of a dispatcher out of a part, but keeps their conditions. */
  withoutBranches(part: Part): Part[] {
    const pieces = [part];
    for (const { file, from, to } of this.#branches) {
      const rest = pieces.at(-1)!;
      if (
        part.handles || file !== part.file || from < rest.from || rest.to < to
      ) continue;
      const next = this.#sources(file).functions.outline.nextCode(to);
      pieces.splice(-1, 1, { ...rest, to: from }, { ...rest, from: next });
    }
    return pieces.filter(({ from, to }) => from <= to);
  }

  /** Whether a named function is short, and decides nothing. */
  isPlain(part: Part): boolean {
    if (part.name === undefined) return false;
    let statements = 0;
    for (const text of this.#codeOf(part)) {
      if (!/[,([{]$/.test(text)) statements++;
      if (statements > MAX_HELPER_STATEMENTS || DECIDES.test(text)) {
        return false;
      }
    }
    return true;
  }

  #codeOf(part: Part): string[] {
    const { file, from, to } = part;
    const { functions } = this.#sources(file);
    return getOrInsert(
      this.#code,
      `${from} ${to} ${file}`,
      () =>
        essentialLines(functions, part).map((line) => this.#textAt(file, line)),
    );
  }

  #textAt(file: string, line: number): string {
    return this.#sources(file).functions.outline.text(line);
  }

  #namedIn(text: string, near: string): Part[] {
    return [...text.matchAll(REFERENCE)].flatMap(([reference, dot, name]) =>
      getOrInsert(
        this.#meanings,
        `${reference} ${near}`,
        () => this.#lookUp(name, dot, near),
      )
    );
  }

  /** Without a dot, a name is no method. With one, it is a method, or belongs to another file. */
  #lookUp(
    name: string | undefined,
    dot: string | undefined,
    near: string,
  ): Part[] {
    const fitting = this.#namesakes.get(name)?.filter(({ file, from }) => {
      const isMethod = METHOD.test(this.#textAt(file, from));
      return isMethod ? dot : dot !== "." || file !== near;
    });
    return nearest(fitting ?? [], near);
  }
}

/** Finds the branches of dispatchers among the lines of a file. */
function findBranches(
  lines: readonly number[],
  outline: Outline,
  types: readonly string[],
): Definition[] {
  const branches: Definition[] = [];
  /** The lines that open a block with such a branch. */
  const dispatchers = new Set<number>();
  for (const from of lines) {
    const text = outline.text(from);
    const test = BRANCH.exec(text)?.slice(1).join("");
    if (!test) continue;
    const named = types.filter((type) => namesType(test, type));
    // The next branch of a dispatcher may be for a type that the run doesn't have.
    const isNext = !text.startsWith("if") &&
      dispatchers.has(outline.parent(from));
    for (const handles of named.length === 0 && isNext ? [test] : named) {
      branches.push({ from, to: outline.end(from), handles });
      dispatchers.add(outline.parent(from));
    }
  }
  return branches;
}

/** Whether a text has a type in any spelling, such as `"commit_offsets"` or `handleCommitOffsets`. */
function namesType(text: string, type: string): boolean {
  return text.split(/[^\w-]+/).map(bare).some((word) =>
    [word, word.replace(AFFIX, "")].includes(bare(type))
  );
}

function bare(name: string): string {
  return name.replace(/[_-]/g, "").toLowerCase();
}

/** Prefers the parts in a file, and then those in its folder. */
function nearest(parts: readonly Part[], near: string): Part[] {
  const found = [
    parts.filter(({ file }) => file === near),
    parts.filter(({ file }) => dirname(file) === dirname(near)),
  ].find(({ length }) => length > 0) ?? [...parts];
  return found.length <= MAX_NAMESAKES ? found : [];
}
