/** Looks up handlers and callees in the text of the program's files. A wrong match only costs rows, as no sentence rests on it. */
import { dirname } from "node:path";
import { textOf } from "../languages/shared/folders.ts";
import type { Place } from "../languages/shared/place.ts";
import {
  type Definition,
  Functions,
  isWithin,
  linesOf,
  REGISTRATION,
} from "../report/source/functions.ts";
import { essentialLines } from "../report/source/routine.ts";
import { MAX_BYTES, visible } from "../report/source/own_source.ts";

/** Matches a name that is called or passed on, and a dot before it. */
const REFERENCE =
  /(\.|::)?\b(\w+)(?=(?:\[\w+\])?\(|(?<=(?:target=|, |: )[\w.]+)(?:[,)]|$))/g;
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
  readonly #files = new Map<string, Functions>();
  readonly #lines: { file: string; line: number; text: string }[] = [];
  readonly #definitions: Part[] = [];
  readonly #branches: Part[] = [];

  /** @param types The types of the messages that the nodes have handled. */
  constructor(files: Iterable<string>, types: readonly string[]) {
    for (const file of files) {
      const contents = textOf(file);
      if (contents.length > MAX_BYTES) continue;
      const source = contents.split(/\r?\n/).map(visible);
      const functions = new Functions(file, source);
      const { outline, all } = functions;
      this.#files.set(file, functions);
      this.#definitions.push(...all.map((one) => ({ ...one, file })));
      for (const line of linesOf({ from: 1, to: source.length })) {
        if (!outline.hasCode(line)) continue;
        const text = outline.text(line);
        this.#lines.push({ file, line, text });
        const test = BRANCH.exec(text)?.slice(1).join("");
        if (!test) continue;
        const named = types.filter((type) => namesType(test, type));
        // The next branch of a dispatcher may be for a type that the run doesn't have.
        const isNext = !text.startsWith("if") &&
          this.#branches.some((one) =>
            one.file === file &&
            outline.parent(one.from) === outline.parent(line)
          );
        for (const handles of named.length === 0 && isNext ? [test] : named) {
          this.#branches.push({
            file,
            from: line,
            to: outline.end(line),
            handles,
          });
        }
      }
    }
  }

  functionAt({ file = "", line = 0 }: Place): Part | undefined {
    const definition = this.#files.get(file)?.around(line);
    return definition && { ...definition, file };
  }

  /** Returns the branch of a dispatcher around a place, or else its function. */
  partAt(place: Place): Part | undefined {
    return this.#branches.find((one) =>
      one.file === place.file && isWithin(place.line!, one)
    ) ??
      this.functionAt(place);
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
      const next = this.#lines.find((one) =>
        one.file === file && one.line > to
      );
      pieces.splice(-1, 1, { ...rest, to: from }, {
        ...rest,
        from: next?.line ?? Infinity,
      });
    }
    return pieces.filter(({ from, to }) => from <= to);
  }

  /** Whether a named function is short, and decides nothing. */
  isPlain(part: Part): boolean {
    const code = this.#codeOf(part);
    const statements = code.filter((text) => !/[,([{]$/.test(text));
    return part.name !== undefined &&
      statements.length <= MAX_HELPER_STATEMENTS &&
      !code.some((text) => DECIDES.test(text));
  }

  #codeOf(part: Part): string[] {
    return essentialLines(this.#files.get(part.file)!, part).map((line) =>
      this.#textAt(part.file, line)
    );
  }

  #textAt(file: string, line: number): string {
    return this.#files.get(file)!.outline.text(line);
  }

  /** Without a dot, a name is no method. With one, it is a method, or belongs to another file. */
  #namedIn(text: string, near: string): Part[] {
    return [...text.matchAll(REFERENCE)].flatMap(([, dot, word]) => {
      const namesakes = this.#definitions.filter(({ file, from, name }) =>
        name === word &&
        (METHOD.test(this.#textAt(file, from))
          ? dot
          : dot !== "." || file !== near)
      );
      return nearest(namesakes, near);
    });
  }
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
