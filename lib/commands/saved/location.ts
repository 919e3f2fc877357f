/** Finds the `gyre.json` that applies to a command. */
import { basename, dirname, join, relative } from "node:path";
import {
  ancestorsOf,
  hasAny,
  pathsIn,
} from "../../tools/languages/shared/folders.ts";
import {
  describeForeign,
  isOwned,
} from "../../tools/languages/shared/ownership.ts";
import { orElse } from "../../util/or_else.ts";

/** The name of the file with the saved challenges. */
export const FILE_NAME = "gyre.json";
/** Matches the names that an editor or a user may give the file by mistake. */
const SIMILAR_NAME = /^\.?gyre\.json[c5]?(\.txt|\.json)?$/i;

/** The result of the search for `gyre.json`. */
export interface Location {
  /** The path of the file, or else of a new one. */
  path: string;
  /** The first file that the search has passed over. */
  ignored: IgnoredFile | undefined;
}

/** A file that the user may expect Gyre to read. */
export interface IgnoredFile {
  path: string;
  /** A "misnamed" file has a name such as `gyre.json.txt`. A "foreign" file belongs to another user. */
  reason: "misnamed" | "foreign";
}

/**
 * Looks for the file in the folder of `--bin`, and then from the working directory up to
 * the repository's root. A file in a parent folder counts only if the user owns it.
 *
 * @param userIds The owners to trust, by default the user.
 */
export function locateSaved(
  bin: string,
  userIds?: readonly number[],
): Location {
  const named = [bin, "."];
  let ignored: IgnoredFile | undefined;
  for (const folder of [...named, ...parentFolders()]) {
    const path = join(folder, FILE_NAME);
    if (!hasEntry(folder, FILE_NAME)) {
      ignored ??= findMisnamed(folder);
      continue;
    }
    const isTrusted = named.includes(folder) ||
      isOwned(folder, FILE_NAME, userIds);
    if (isTrusted) return { path, ignored };
    ignored ??= { path, reason: "foreign" };
  }
  return { path: FILE_NAME, ignored };
}

/** Returns the warning about an ignored file. */
export function describeIgnored({ path, reason }: IgnoredFile): string {
  return reason === "misnamed"
    ? `${path} is ignored: to use it, rename it to ${FILE_NAME}`
    : describeForeign(path, dirname(path));
}

/** Returns the folders above the working directory, up to the repository's root. Outside a repository, there are none. */
function parentFolders(): string[] {
  const ancestors = orElse(() => ancestorsOf("."), []);
  const rootIndex = ancestors.findIndex((folder) => hasEntry(folder, ".git"));
  if (rootIndex === -1) return [];
  // The first ancestor is the working directory itself.
  return ancestors.slice(1, rootIndex + 1).map((folder) =>
    relative(".", folder)
  );
}

function findMisnamed(folder: string): IgnoredFile | undefined {
  const path = pathsIn(folder).find((file) =>
    SIMILAR_NAME.test(basename(file))
  );
  return path === undefined ? undefined : { path, reason: "misnamed" };
}

function hasEntry(folder: string, name: string): boolean {
  return orElse(() => hasAny(folder, [name]), false);
}
