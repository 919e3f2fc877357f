/** Finds the package or the files that make up the program which the user has named. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import type { Source } from "../runtime.ts";
import { onlyProgram } from "../shared/program_errors.ts";

/** Matches the text of a file with which a program starts. */
export const MAIN = /^\uFEFF?package main\b[^]*^func\s+main\s*\(/m;
/** The template with which `go list` prints the names of a package's files. */
const FILES_TEMPLATE = '{{join .GoFiles "\\n"}}\n{{join .CgoFiles "\\n"}}';
/** The template with which `go list` prints the paths of the files in a package `main`. */
const MAIN_FILES_TEMPLATE =
  '{{if eq .Name "main"}}{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\\n"}}{{end}}{{end}}';

/** The arguments of `go build` that name a program: one package, or some files. */
export type Inputs = Readonly<NonEmpty<string>>;

/** Asks Go about the packages in the source's folder. */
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
  // Outside a module, `go list` works only if modules are turned off.
  const variables = isModule ? {} : { GO111MODULE: "off" };
  const files = splitLines(await list(["-e", "-f", FILES_TEMPLATE], variables));
  const mains = files.filter((name) => hasMain(join(folder, name)));
  if (file !== undefined) {
    // A build constraint may exclude the file from its package.
    if (!files.includes(file)) return [asPaths([file])];
    const isOneOfSeveralPrograms = mains.length > 1 && mains.includes(file);
    if (isOneOfSeveralPrograms) {
      // The files without main may be shared, or belong to the other programs.
      const shared = files.filter((name) => !mains.includes(name));
      return [asPaths([file, ...shared]), asPaths([file])];
    }
  }
  if (isNonEmpty(files) && mains.length > 0) {
    // This throws if the package has several programs.
    onlyProgram(source, mains, (name) => join(folder, name));
    // Outside a module, Go builds only files that are named one by one.
    return [isModule ? ["."] : asPaths(files)];
  }
  // The package has no program. If the user has named a folder, look below it.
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
  const output = await list(["-e", "-f", MAIN_FILES_TEMPLATE, ...patterns]);
  const mains = splitLines(output).filter(hasMain);
  const sharesFolder = (path: string) =>
    mains.some((other) => other !== path && dirname(other) === dirname(path));
  return mains.map((path) => sharesFolder(path) ? path : dirname(path));
}

function asPaths([first, ...others]: Readonly<NonEmpty<string>>): Inputs {
  const asPath = (name: string) => `./${name}`;
  return [asPath(first), ...others.map(asPath)];
}

function splitLines(output: string): string[] {
  return output.split("\n").filter((line) => line !== "");
}

function hasMain(path: string): boolean {
  return MAIN.test(readFileSync(path, "utf8"));
}
