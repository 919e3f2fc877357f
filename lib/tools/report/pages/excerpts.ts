/** Excerpts of a program's source, for a report that doesn't know all of its places in advance. */
import type { Html } from "../../../util/html.ts";
import type { Block } from "../../diagnosis/analysis/source_lines.ts";
import type { RunProgram, SourceMark } from "../../diagnosis/story/story.ts";
import { readSources } from "../../source/own_source.ts";
import { ExcerptRenderer } from "./excerpt_renderer.ts";

export class Excerpts {
  readonly #program: RunProgram;

  constructor(program: RunProgram) {
    this.#program = program;
  }

  /** Reads the files of the marks and functions, and passes them to {@linkcode ExcerptRenderer.render}. */
  show(
    marks: readonly SourceMark[],
    room: number,
    functions: readonly Block[] = [],
  ): Promise<Html> {
    const sources = readSources([...marks, ...functions], this.#program);
    return new ExcerptRenderer(sources).render(marks, room, functions);
  }
}
