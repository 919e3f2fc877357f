/** Shows the source around some lines, with a remark at each of them. */
import type { Stack } from "../../runtimes/shared/observer.ts";
import type { Place } from "../../runtimes/shared/place.ts";
import { plainText } from "../text/event_words.ts";
import { placeNamer } from "../text/place_lines.ts";
import { sourceLine } from "../text/source_line.ts";
import { fileAndLine } from "../../diagnosis/words/thread_lines.ts";
import { type Window, windowsOf } from "./excerpt_windows.ts";
import { type Content, Html, markup } from "./html.ts";
import { loadFormatter } from "./load_formatter.ts";
import {
  type NoSource,
  readOwnSource,
  type RunProgram,
  type SourceFile,
} from "./own_source.ts";

/** The largest number of calls of a stack that are shown. */
const MAX_CALLS = 3;

const NO_SOURCE: Readonly<Record<NoSource, string>> = {
  missing: "Gyre didn't find this file.",
  foreign: "A report quotes only the source files of your project.",
  changed:
    "This file is newer than the program that ran, so its lines may have moved.",
};

const MAY_DIFFER =
  "A script started the program. If this file changed after the build, the mark is on the wrong line.";

/** A named line, or a block of lines. */
export interface Mark extends Place {
  lastLine?: number;
  /** The line that opens the block. */
  opener?: Place | undefined;
  /** Whether the lines after it matter more, as those that hold a lock do. */
  looksAhead?: boolean;
  tone: "blamed" | "related" | "unused";
  /** The event at that line, such as "Crashed here". */
  label: string;
  text?: string | undefined;
  /** The reason why its file must not be quoted, if the run knows one. */
  lack?: NoSource | undefined;
}

/** Marks the innermost call of a stack, and its callers. */
export function stackMarks(stack: Stack, label: string, text?: string): Mark[] {
  const calls = new Map(
    stack.map((place) => [`${place.file}:${place.line ?? place.name}`, place]),
  );
  return [...calls.values()].slice(0, MAX_CALLS).map((place, i, all) =>
    i === 0 ? { ...place, tone: "blamed", label, text } : {
      ...place,
      tone: "related",
      label: "Leads to",
      text: all[i - 1]!.line ? fileAndLine(all[i - 1]!) : all[i - 1]!.name,
    }
  );
}

/** The source files of one report. */
export class Excerpts {
  readonly #program: RunProgram;
  readonly #files = new Map<string, SourceFile | NoSource>();
  readonly #coloured = new Map<SourceFile, string[]>();
  /** The marks so far whose files must not be quoted. */
  readonly #foreign: Mark[] = [];

  constructor(program: RunProgram) {
    this.#program = program;
  }

  /**
   * Shows marks in the order of their importance. Those that are close share an excerpt.
   *
   * @param room The number of rows that fit on the screen.
   */
  async show(marks: readonly Mark[], room: number): Promise<Html> {
    this.#foreign.push(
      ...marks.filter((mark) => this.#sourceOf(mark) === "foreign"),
    );
    const nameOf = placeNamer(marks);
    const parts: Html[] = [];
    const linesAt = (mark: Mark) => {
      const source = this.#sourceOf(mark);
      return typeof source === "string" ? undefined : source.lines;
    };
    for (const excerpt of windowsOf(marks, linesAt, room)) {
      const [first] = excerpt.marks as [Mark];
      const source = this.#sourceOf(first);
      const name = first.file && first.line ? nameOf(first) : first.name ?? "?";
      const lines = typeof source === "string"
        ? markup`${remarkOf(first)}${
          source !== "foreign" && first.code &&
          markup`<div class="line"><code>${first.code}</code></div>`
        }<p class="soft">${
          first.line ? NO_SOURCE[source] : "Gyre knows no line for this place."
        }</p>`
        : linesOf(excerpt, await this.#colour(source));
      const doubt = typeof source !== "string" && source.mayDiffer &&
        !first.code && markup`<p class="doubt">${MAY_DIFFER}</p>`;
      parts.push(
        markup`<figure class="excerpt"><figcaption><b>${
          plainText(name)
        }</b> <span class="soft">${
          first.line && first.name ? `in ${plainText(first.name)} ` : ""
        }</span></figcaption>${doubt}${lines}</figure>`,
      );
    }
    return markup`${parts}`;
  }

  /** Removes the code of the foreign marks so far from the terminal's text, which quotes any file. */
  withoutForeignCode(text: readonly string[]): string[] {
    const quotes = this.#foreign.flatMap(({ file, line, code, opener }) => [
      code ?? sourceLine(file, line),
      // A heading quotes its block's first line without the braces.
      opener?.code?.replace(/^\} | ?[{:]$/g, ""),
    ]);
    return text.map((line) =>
      quotes.reduce<string>(
        (rest, quote) =>
          quote
            ? rest.replace(`  ${quote}`, "  …").replace(`\`${quote}\``, "…")
            : rest,
        line,
      )
    );
  }

  #sourceOf({ file, line, lack }: Mark): SourceFile | NoSource {
    if (!file || !line) return "missing";
    if (!this.#files.has(file)) {
      this.#files.set(file, readOwnSource(file, this.#program));
    }
    const source = this.#files.get(file)!;
    if (typeof source === "string") return source;
    return lack ?? (line > source.lines.length ? "changed" : source);
  }

  /** Colours a whole file, because a comment or a string may have begun before an excerpt. */
  async #colour(source: SourceFile): Promise<string[]> {
    if (!this.#coloured.has(source)) {
      const { coloured } = await loadFormatter();
      const html = coloured(source.lines.join("\n"), source.language);
      this.#coloured.set(source, splitLines(html));
    }
    return this.#coloured.get(source)!;
  }
}

/** Splits coloured code into lines, each with all the spans that it needs. */
function splitLines(html: string): string[] {
  const open: string[] = [];
  return html.split("\n").map((line) => {
    const start = open.join("");
    for (const [tag] of line.matchAll(/<[^>]*>/g)) {
      if (tag === "</span>") open.pop();
      else open.push(tag);
    }
    return start + line + "</span>".repeat(open.length);
  });
}

function linesOf({ marks, from, to }: Window<Mark>, file: string[]): Content {
  return file.slice(from - 1, to).map((code, i) => {
    const number = from + i;
    const { tone = "" } = marks.find(({ line = 0, lastLine = line }) =>
      line <= number && number <= lastLine
    ) ?? {};
    // A long line wraps below its start.
    const [, spaces] = /^(?:<[^>]*>)*([ \t]*)/.exec(code)!;
    const indent = spaces!.replaceAll("\t", "  ").length;
    return markup`<div class="line ${tone}" data-line="${number}"><code style="--indent:${indent}">${new Html(
      code,
    )}</code></div>${
      marks.filter(({ line, lastLine = line }) =>
        Math.min(lastLine!, to) === number
      ).map(remarkOf)
    }`;
  });
}

function remarkOf({ tone, label, text = "", line, lastLine }: Mark): Html {
  const range = line! < lastLine! ? `lines ${line} to ${lastLine}` : "";
  return markup`<div class="remark ${tone}"><b>${label}</b> ${
    plainText(text || range)
  }</div>`;
}
