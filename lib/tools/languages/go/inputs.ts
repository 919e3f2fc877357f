/** Finds the package or the files that make up the program which the user has named. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { NonEmpty } from "../../../util/non_empty.ts";
import type { Source } from "../runtime.ts";
import { onlyProgram } from "../shared/program_errors.ts";

/** Matches the text of a file with which a program starts. */
export const MAIN = /^\uFEFF?package main\b[^]*^func\s+main\s*\(/m;
/** The template with which `go list` prints the names of a package's files. */
const FILES = '{{join .GoFiles "\\n"}}\n{{join .CgoFiles "\\n"}}';
/** The template with which `go list` prints the paths of the files in a package `main`. */
const MAIN_FILES =
  '{{if eq .Name "main"}}{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\\n"}}{{end}}{{end}}';

/** The arguments of `go build` that name a program: one package, or some files. */
export type Inputs = Readonly<NonEmpty<string>>;

/** Access to Go's information about the source's folder. */
export interface Packages {
  /** Whether the folder is part of a module. */
  isModule: boolean;
  /** Runs `go list` in the folder, and returns its output. */
  list(
    args: readonly string[],
    variables?: Record<string, string>,
  ): Promise<string>;
}

/**
 * Returns the arguments with which `go build` may be able to build the program.
 * The caller tries them in order.
 *
 * @throws {NotOneProgram} The source has no program, or several.
 */
export async function findInputs(
  source: Source,
  packages: Packages,
): Promise<Inputs[]> {
  const { folder, file } = source;
  const { isModule, list } = packages;
  const files = splitLines(
    await list(["-e", "-f", FILES], isModule ? {} : { GO111MODULE: "off" }),
  );
  const mains = files.filter((name) => hasMain(join(folder, name)));
  if (file !== undefined) {
    // A build constraint may exclude the file from its package.
    if (!files.includes(file)) return [[asPath(file)]];
    if (mains.length > 1 && mains.includes(file)) {
      // The files without main may be shared, or belong to the other programs.
      const shared = files.filter((name) => !mains.includes(name));
      return [[asPath(file), ...shared.map(asPath)], [asPath(file)]];
    }
  }
  const [first, ...others] = files;
  if (first !== undefined && mains.length > 0) {
    onlyProgram(source, mains, (name) => join(folder, name));
    return [isModule ? ["."] : [asPath(first), ...others.map(asPath)]];
  }
  const programs = file === undefined
    ? await programsBelow(folder, packages)
    : [];
  return [[onlyProgram(source, programs, (path) => path)]];
}

/**
 * Returns the folder of each program in a module or a workspace. Programs that
 * share a folder are named by their files.
 */
async function programsBelow(
  folder: string,
  { isModule, list }: Packages,
): Promise<string[]> {
  let roots = isModule ? ["."] : [];
  if (existsSync(join(folder, "go.work"))) {
    roots = splitLines(await list(["-m", "-f", "{{.Dir}}"]));
  }
  if (roots.length === 0) return [];
  const patterns = roots.map((root) => `${root}/...`);
  const mains = splitLines(await list(["-e", "-f", MAIN_FILES, ...patterns]))
    .filter(hasMain);
  const sharesFolder = (path: string) =>
    mains.some((other) => other !== path && dirname(other) === dirname(path));
  return mains.map((path) => sharesFolder(path) ? path : dirname(path));
}

function asPath(name: string): string {
  return `./${name}`;
}

function splitLines(output: string): string[] {
  return output.split("\n").filter((line) => line !== "");
}

function hasMain(path: string): boolean {
  return MAIN.test(readFileSync(path, "utf8"));
}
