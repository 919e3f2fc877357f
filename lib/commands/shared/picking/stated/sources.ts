/** Maps the `--bin` of a command to one of the repository's programs. */
import { posix } from "node:path";
import type { Found } from "../../../../tools/languages/programs.ts";
import { onlyItem } from "../narrow_down.ts";
import type { BuildCommand } from "./builds.ts";
import { isReallyInside, nameIn, smallText } from "./files.ts";
import { folderOf, ROOT } from "./line.ts";
import { pathFrom } from "./shell.ts";
import type { Step } from "./steps.ts";

const { basename, dirname, join, parse } = posix;
/** Matches the end of a path that Gradle or Maven has built. */
const JVM_OUTPUT = /\/(build\/(install|libs)\/.*|target\/[^/]*\.jar)$/;
/** Matches JavaScript that is compiled from TypeScript in src/. */
const TYPESCRIPT_OUTPUT = /\/(dist|build)\/(.*)\.js$/;
/** Matches the end of a path that stands for its whole crate or package. */
const MAIN_FILE = /(\/src)?\/main\.rs$|\/[^/]*\.go$/;

interface Program {
  /** Its path on this machine. */
  realPath: string;
  /** Its path below `ROOT`, which stands for the repository in commands. */
  path: string;
  /** The path of its package or crate, if it is the main file of one; otherwise `path`. */
  packagePath: string;
  /** The name of the binary that Go or Cargo builds from it. */
  binary: string | undefined;
}

/** The programs of a repository, under the names that its commands may use. */
export class Sources {
  readonly #folder: string;
  readonly #programs: Program[];

  constructor(folder: string, found: readonly Found[]) {
    this.#folder = folder;
    this.#programs = found
      .filter(({ kind }) => kind !== "foreign" && kind !== "other")
      .filter(({ path }) => isReallyInside(folder, path))
      .map(({ path: realPath }) => {
        const path = join(ROOT, nameIn(folder, realPath));
        const packagePath = path.replace(MAIN_FILE, "");
        return {
          realPath,
          path,
          packagePath,
          binary: this.#binaryName(packagePath),
        };
      });
  }

  /**
   * Returns the real path of the program that a word of a command names, if that is clear.
   *
   * @param builds The builds in the command's file.
   */
  find(
    bin: string,
    step: Step,
    builds: readonly BuildCommand[],
  ): string | undefined {
    const path = pathFrom(step.cwd, bin);
    const isEarlier = ({ line }: BuildCommand) => line <= step.line;
    const ownBuilds = builds.filter(({ output }) => output === path);
    const build = ownBuilds.findLast(isEarlier) ?? ownBuilds[0];
    if (build) return this.#sourceOfBuild(build, step);

    const direct = this.#at(path.replace(JVM_OUTPUT, "")) ??
      this.#at(path.replace(TYPESCRIPT_OUTPUT, "/src/$2.ts"));
    if (direct) return direct;
    // One of Maelstrom's demos, or a script that exists, is none of the programs.
    if (path.includes("/demo/") || this.textAt(path)) return undefined;

    return this.#findByName(path, [
      dirname(path).replace(/\/target\/.*/, ""),
      builds.findLast(isEarlier)?.source,
      step.cwd,
      folderOf(step.file),
      ROOT,
    ]);
  }

  /** Returns the text of a file below `ROOT`, or "" for anything else. */
  textAt(path: string): string {
    if (!path.startsWith(`${ROOT}/`)) return "";
    const text = smallText(this.#folder, path.slice(ROOT.length));
    return text.includes("\0") ? "" : text;
  }

  #sourceOfBuild({ source }: BuildCommand, { file }: Step): string | undefined {
    // A script in a subfolder may expect to run at the top.
    const atTop = source.replace(folderOf(file), ROOT);
    return this.#at(source) ?? (atTop === ROOT ? undefined : this.#at(atTop));
  }

  /**
   * Looks for a path that starts in another folder, or on the author's machine.
   *
   * @param folders The first of them that has exactly one program of that name decides.
   */
  #findByName(
    path: string,
    folders: readonly (string | undefined)[],
  ): string | undefined {
    const named = this.#programs.filter((program) => {
      const isEndOfPath = program.path !== ROOT &&
        path.endsWith(program.path.slice(ROOT.length));
      return isEndOfPath || program.binary === basename(path);
    });
    for (const folder of folders) {
      const inside = named.filter(({ path }) =>
        `${path}/`.startsWith(`${folder}/`)
      );
      const program = onlyItem(inside);
      if (program) return program.realPath;
    }
    return undefined;
  }

  /** Returns the real path of the program at a path, or of the one in its package or crate. */
  #at(path: string): string | undefined {
    const packagePath = path.replace(MAIN_FILE, "");
    const exact = this.#programs.filter((program) => program.path === path);
    const nearby = this.#programs.filter((program) =>
      program.packagePath === packagePath
    );
    return (onlyItem(exact) ?? onlyItem(nearby))?.realPath;
  }

  #binaryName(packagePath: string): string | undefined {
    const declared = this.#nameInCargoToml(packagePath) ??
      /^module (\S+)/m.exec(this.textAt(`${packagePath}/go.mod`))?.[1];
    if (declared) return basename(declared);
    const { name, ext } = parse(packagePath);
    return ext === "" || ext === ".rs" ? name : undefined;
  }

  /** Returns the name in the `[[bin]]` of a file, or that of the crate's package. */
  #nameInCargoToml(packagePath: string): string | undefined {
    const crate = packagePath.replace(/\/src\/.*/, "");
    const file = packagePath.slice(crate.length + 1) || "src/main.rs";
    const tables = readCargoTables(this.textAt(`${crate}/Cargo.toml`));
    const binTable = tables.find(({ header, text }) =>
      header === "[[bin]]" && text.includes(file)
    );
    const packageTable = tables.find(({ header }) => header === "[package]");
    return (binTable ?? (packagePath === crate ? packageTable : undefined))
      ?.name;
  }
}

/** Splits a `Cargo.toml` into its tables. It reads only the usual layout, which `cargo new` writes. */
function readCargoTables(
  toml: string,
): { header: string | undefined; name: string | undefined; text: string }[] {
  return toml.split(/^(?=\[)/m).map((text) => ({
    header: /^\[+[^\]]*\]+/.exec(text)?.[0],
    name: /^name *= *"(.*)"/m.exec(text)?.[1],
    text,
  }));
}
