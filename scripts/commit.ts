/** Writes the commit of a build into it, for `gyre --version`. */

/** The declaration in `lib/commands/dispatcher.ts`, after compilation. */
const PLACEHOLDER = 'BUILD_COMMIT = ""';

/**
 * Returns the short hash of a checkout's commit, with "-dirty" if it has
 * uncommitted changes. Returns `undefined` if git can't tell.
 */
export function commitOf(root: string): string | undefined {
  const git = new Deno.Command("git", {
    args: [
      "--git-dir=.git", // never a repository that merely contains the folder
      "--no-optional-locks",
      ...["status", "--porcelain=v2", "--branch", "--untracked-files=normal"],
    ],
    cwd: root,
  });
  try {
    const status = new TextDecoder().decode(git.outputSync().stdout);
    const hash = /^# branch\.oid (\w{12})/m.exec(status)?.[1];
    return hash && /^[^#]/m.test(status) ? `${hash}-dirty` : hash;
  } catch {
    return undefined; // git isn't installed
  }
}

/**
 * Writes a commit into the compiled module that has the dispatcher.
 *
 * @throws {Error} The module lacks the placeholder.
 */
export function stampCommit(file: string, commit: string | undefined): void {
  const code = Deno.readTextFileSync(file);
  if (!code.includes(PLACEHOLDER)) {
    throw new Error(`can't record the commit: ${file} lacks ${PLACEHOLDER}`);
  }
  const stamp = `BUILD_COMMIT = "${commit ?? ""}"`;
  Deno.writeTextFileSync(file, code.replace(PLACEHOLDER, stamp));
}
