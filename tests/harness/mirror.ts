/** Maps source code to its tests: those of `lib/x/y/` are in `tests/x/y/`. */
import { posix } from "node:path";

/**
 * Returns the folder with the tests of a file or folder. If there is none of the
 * same name, as for an `embedded/` folder, it is the closest one above.
 *
 * @param source A path relative to the project, with forward slashes.
 * @param hasTests Whether a path is a folder with tests.
 */
export function testFolderOf(
  source: string,
  hasTests: (path: string) => boolean,
): string {
  let folder = posix.join("tests", source.replace(/^lib(\/|$)/, ""));
  while (folder !== "tests" && !hasTests(folder)) {
    folder = posix.dirname(folder);
  }
  return folder;
}
