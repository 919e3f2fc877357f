/** Maps the `--bin` of a command to one of the repository's programs. */
import { posix } from "node:path";
import type { Found } from "../../../../tools/languages/programs.ts";
import { isReallyInside, nameIn, smallText } from "./files.ts";
import { folderOf, ROOT, UNKNOWN } from "./lines.ts";
import { pathFrom, type Step } from "./steps.ts";

const { basename, dirname, join, parse } = posix;
const BUILD = /^(go (build|install)|deno compile|bun build|rustc)\b/;
/** Matches options that change the program, which Gyre's own build would lack. */
const VARIANT = /-tags\b|-X |--cfg\b/;
const JVM_OUTPUT = /\/(build\/(install|libs)\/.*|target\/[^/]*\.jar)$/;
const MAIN_FILE = /(\/src)?\/main\.rs$|\/[^/]*\.go$/;

interface Program {
  path: string;
  /** Its path below `ROOT`. */
  place: string;
  /** Its package or crate, if it is the main file of one; otherwise `place`. */
  home: string;
  /** The name of the binary that Go or Cargo builds from it. */
  binary: string | undefined;
}

export interface Build {
  line: number;
  source: string;
  output: string | undefined;
}

/** Returns the source and the output of a command that builds a binary. */
export function buildOf({ words, cwd, line }: Step): Build | undefined {
  if (!BUILD.test(words.join(" "))) return;
  const after = (flag: RegExp) =>
    words.find((_, i) => flag.test(words[i - 1] ?? ""));
  const folder = pathFrom(cwd, words[0] === "go" && after(/^-C$/) || ".");
  const output = after(/^(-o|--output|--outfile)$/);
  const source =
    words.findLast((word, i) =>
      i > 0 && !/^(-|(build|install)$)/.test(word) &&
      !/^(-[oC]|--out\w+)$/.test(words[i - 1]!)
    ) ?? ".";
  const isVariant = VARIANT.test(words.join(" "));
  return {
    line,
    source: pathFrom(folder, isVariant ? UNKNOWN : source),
    output: output && pathFrom(folder, output),
  };
}

export class Sources {
  readonly #folder: string;
  readonly #programs: Program[];

  constructor(folder: string, found: readonly Found[]) {
    this.#folder = folder;
    this.#programs = found.filter(({ kind, path }) =>
      kind !== "foreign" && kind !== "other" && isReallyInside(folder, path)
    ).map(({ path }) => {
      const place = join(ROOT, nameIn(folder, path));
      const home = place.replace(MAIN_FILE, "");
      return { path, place, home, binary: this.#binaryOf(home) };
    });
  }

  /** Returns the path of the program that a word of a command names, if that is clear. */
  find(bin: string, step: Step, builds: readonly Build[]): string | undefined {
    const path = pathFrom(step.cwd, bin);
    const own = builds.filter(({ output }) => output === path);
    const isEarlier = ({ line }: Build) => line <= step.line;
    const build = own.findLast(isEarlier) ?? own[0];
    if (build) {
      // A script in a subfolder may expect to run at the top.
      const atTop = build.source.replace(folderOf(step.file), ROOT);
      return this.#at(build.source) ??
        (atTop === ROOT ? undefined : this.#at(atTop));
    }
    const direct = this.#at(path.replace(JVM_OUTPUT, "")) ??
      this.#at(path.replace(/\/(dist|build)\/(.*)\.js$/, "/src/$2.ts"));
    if (direct || /\/demo\//.test(path) || this.textAt(path)) return direct;
    // The path may start in another folder, or on the author's machine.
    const named = this.#programs.filter(({ place, binary }) =>
      binary === basename(path) ||
      place !== ROOT && path.endsWith(place.slice(ROOT.length))
    );
    const near = [
      dirname(path).replace(/\/target\/.*/, ""),
      builds.findLast(isEarlier)?.source,
      step.cwd,
      folderOf(step.file),
      ROOT,
    ];
    return near.map((folder) =>
      only(named.filter(({ place }) => `${place}/`.startsWith(`${folder}/`)))
    ).find(Boolean);
  }

  /** Returns the text of a file below `ROOT`, or "" for anything else. */
  textAt(place: string): string {
    if (!place.startsWith(`${ROOT}/`)) return "";
    const text = smallText(this.#folder, place.slice(ROOT.length));
    return text.includes("\0") ? "" : text;
  }

  #at(path: string): string | undefined {
    const wanted = path.replace(MAIN_FILE, "");
    return only(this.#programs.filter(({ place }) => place === path)) ??
      only(this.#programs.filter(({ home }) => home === wanted));
  }

  #binaryOf(home: string): string | undefined {
    const crate = home.replace(/\/src\/.*/, "");
    const tables = this.textAt(`${crate}/Cargo.toml`).split(/^\[/m);
    const file = home.slice(crate.length + 1) || "src/main.rs";
    const table =
      tables.find((one) => one.startsWith("[bin]") && one.includes(file)) ??
        tables.find((one) => one.startsWith("package]") && home === crate);
    const name = /^name *= *"(.*)"/m.exec(table ?? "")?.[1] ??
      /^module (\S+)/m.exec(this.textAt(`${home}/go.mod`))?.[1];
    if (name) return basename(name);
    return /^(\.rs)?$/.test(parse(home).ext) ? parse(home).name : undefined;
  }
}

function only(programs: readonly Program[]): string | undefined {
  return programs.length === 1 ? programs[0]!.path : undefined;
}
