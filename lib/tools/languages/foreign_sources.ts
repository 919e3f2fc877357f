/**
 * Matches foreign sources with their executables. Source is foreign if Gyre
 * can't build it, so the program to test is the executable that the user builds.
 */
import { dirname, join, relative } from "node:path";
import { groupBy } from "../../util/group_by.ts";
import { hasMain, toolsFor } from "./build_tools.ts";
import { executablesIn } from "./executables.ts";
import type { Found } from "./found.ts";
import { isInside } from "./shared/folders.ts";

/** Source files that Gyre can't build, and that belong to one build. */
interface ForeignProject {
  /** The project's root, or else the searched folder. */
  path: string;
  /** Whether a build tool claims the sources, so that `path` is their root. */
  hasRoot: boolean;
  sources: readonly string[];
  /** The number of executables below `path`. */
  executableCount: number;
}

/** Replaces source that Gyre can't build with the executables that the user has built from it. */
export function withExecutables(candidates: Found[], folder: string): Found[] {
  if (!candidates.some(isForeign)) return candidates;
  // The folder is a program in Go or Rust, which an old executable must not replace.
  if (candidates.some(({ kind, isAtTop }) => kind === "program" && isAtTop)) {
    return candidates.map((file) =>
      isForeign(file) ? { ...file, kind: "other" } : file
    );
  }
  return replaceForeign(candidates, folder);
}

/** Puts executables in the place of their sources, or a project's root in the place of its unbuilt sources. */
function replaceForeign(candidates: Found[], folder: string): Found[] {
  const executables = executablesIn(folder);
  const executablePaths = executables.map(({ path }) => path);
  // The executables are the folder's nodes, unless it has other programs that read stdin.
  const isOtherNode = ({ kind, path, ignoresInput }: Found) =>
    kind === "program" && !ignoresInput && !executablePaths.includes(path);
  const isDeclared = !candidates.some(isOtherNode);
  const projects = groupForeignSources(candidates, executablePaths, folder);
  const root = findUnbuiltRoot(projects, folder);
  if (root !== undefined && isDeclared) {
    // The whole project needs its build, whatever its files are called.
    const project: Found = {
      path: root,
      alias: root,
      kind: "program",
      isDeclared,
    };
    return [...candidates.filter((file) => !isForeign(file)), project];
  }
  const replaced = new Set([
    ...executablePaths,
    ...projects.flatMap((project) => builtSources(project, folder)),
  ]);
  return [
    ...candidates.filter(({ path }) => !replaced.has(path)),
    ...executables.map((executable): Found => ({
      ...executable,
      kind: "program",
      isDeclared,
    })),
  ];
}

function isForeign({ kind }: Found): boolean {
  return kind === "foreign";
}

function groupForeignSources(
  candidates: readonly Found[],
  executables: readonly string[],
  folder: string,
): ForeignProject[] {
  const foreign = candidates.filter(isForeign).map(({ path }) => path);
  return [...groupBy(foreign, projectRootOf)].map(([root, sources]) => {
    // This spells the absolute root in the same way as `folder`.
    const path = join(folder, relative(folder, root ?? folder));
    const built = executables.filter((file) => isInside(path, file));
    const hasRoot = root !== undefined;
    return { path, hasRoot, sources, executableCount: built.length };
  });
}

/** Returns the root of the only project, if it lies in `folder` and has no executable yet. */
function findUnbuiltRoot(
  [project, ...others]: readonly ForeignProject[],
  folder: string,
): string | undefined {
  if (project === undefined || others.length > 0) return undefined;
  const { path, hasRoot, executableCount } = project;
  return hasRoot && isInside(folder, path) && executableCount === 0
    ? path
    : undefined;
}

function projectRootOf(source: string): string | undefined {
  return toolsFor(dirname(source)).find(({ sources }) => sources.test(source))
    ?.root;
}

/**
 * Returns the sources that a project's executables replace in the list. If the
 * project has more main files than executables, the main files stay in the
 * list, because some are not built yet.
 */
function builtSources(
  { sources, executableCount }: ForeignProject,
  folder: string,
): readonly string[] {
  if (executableCount === 0) return [];
  const mains = sources.filter((source) =>
    hasMain(source) && !/test|spec/i.test(relative(folder, source))
  );
  if (mains.length <= executableCount) return sources;
  return sources.filter((source) => !mains.includes(source));
}
