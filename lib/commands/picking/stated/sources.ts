/**
 * Maps the `--bin` of a command, which usually names a binary such as
 * `~/go/bin/maelstrom-echo`, to its source in the repository. Paths in commands start
 * with the placeholder `ROOT`, and "real" paths are those on this machine.
 */
import { posix } from "node:path";
import type { Found } from "../../../tools/languages/found.ts";
import { onlyItem } from "../narrow_down.ts";
import { binaryName } from "./binary_name.ts";
import type { BuildCommand } from "./builds.ts";
import { isReallyInside, nameIn, readSmallFile } from "./files.ts";
import { folderOf, ROOT } from "./line.ts";
import { pathFrom } from "./shell.ts";
import type { Step } from "./steps.ts";

const { basename, dirname, join } = posix;
/** Matches the end of a path that Gradle or Maven has built. */
const JVM_OUTPUT = /\/(build\/(install|libs)\/.*|target\/[^/]*\.jar)$/;
/** Matches JavaScript that is compiled from TypeScript in src/. */
const TYPESCRIPT_OUTPUT = /\/(dist|build)\/(.*)\.js$/;
/** Matches the end of a path that stands for its whole crate or package: main.rs, or any Go file. */
const PACKAGE_FILE = /(\/src)?\/main\.rs$|\/[^/]*\.go$/;

interface Program {
  /** The path on this machine. */
  realPath: string;
  /** The path below `ROOT`. */
  path: string;
  /** For a Go file or a crate's main.rs: the path of its package. Otherwise, the same as `path`. */
  packagePath: string;
  /** The name of the binary that Go or Cargo builds from the program. */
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
        const packagePath = path.replace(PACKAGE_FILE, "");
        const binary = binaryName(packagePath, (file) => this.textAt(file));
        return { realPath, path, packagePath, binary };
      });
  }

  /**
   * Returns the real path of the program that a word of a command names, if that is clear.
   * It tries a build that writes the binary, then a source at that path, and then the
   * binary's name.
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

    const direct = this.#programAt(path.replace(JVM_OUTPUT, "")) ??
      this.#programAt(path.replace(TYPESCRIPT_OUTPUT, "/src/$2.ts"));
    if (direct) return direct;
    // Don't look up a demo or a script by its name, because no program here builds it.
    const isMaelstromDemo = path.includes("/demo/");
    const isTextFile = this.textAt(path) !== "";
    if (isMaelstromDemo || isTextFile) return undefined;

    // Cargo writes a binary below the folder target/ of its crate.
    const binaryFolder = dirname(path).replace(/\/target\/.*/, "");
    const latestBuild = builds.findLast(isEarlier);
    const folders = [
      binaryFolder,
      latestBuild?.source,
      step.cwd,
      folderOf(step.file),
      ROOT,
    ].filter((folder) => folder !== undefined);
    return this.#findByName(path, folders);
  }

  /** Returns the text of a file below `ROOT`, or "" for anything else. */
  textAt(path: string): string {
    if (!path.startsWith(`${ROOT}/`)) return "";
    const text = readSmallFile(this.#folder, path.slice(ROOT.length));
    const isBinary = text.includes("\0");
    return isBinary ? "" : text;
  }

  #sourceOfBuild({ source }: BuildCommand, { file }: Step): string | undefined {
    const program = this.#programAt(source);
    if (program !== undefined) return program;
    // A script in a subfolder may expect to run at the top of the repository.
    const sourceFromTop = source.replace(folderOf(file), ROOT);
    // A build of "." names no folder that could confirm this guess.
    if (sourceFromTop === ROOT) return undefined;
    return this.#programAt(sourceFromTop);
  }

  /**
   * Looks for a program by the end of a path, or by the name of its binary. The start of
   * the path may be wrong, for example if it exists only on the author's machine.
   *
   * @param folders The first of them that has exactly one program of that name decides.
   */
  #findByName(
    path: string,
    folders: readonly string[],
  ): string | undefined {
    const named = this.#programs.filter((program) => {
      const isEndOfPath = program.path !== ROOT &&
        path.endsWith(program.path.slice(ROOT.length));
      return isEndOfPath || program.binary === basename(path);
    });
    for (const folder of folders) {
      const inside = named.filter((candidate) =>
        `${candidate.path}/`.startsWith(`${folder}/`)
      );
      const program = onlyItem(inside);
      if (program) return program.realPath;
    }
    return undefined;
  }

  /** Returns the real path of the program at a path, or else of the only program in the same package or crate. */
  #programAt(path: string): string | undefined {
    const packagePath = path.replace(PACKAGE_FILE, "");
    const exact = this.#programs.filter((program) => program.path === path);
    const nearby = this.#programs.filter((program) =>
      program.packagePath === packagePath
    );
    return (onlyItem(exact) ?? onlyItem(nearby))?.realPath;
  }
}
