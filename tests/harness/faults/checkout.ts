/** The files of a checkout, as they were at the start. The user may go on editing them. */
import { cpSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { outcome } from "../../support/outcome.ts";
import { temporaryFolder } from "../../support/permissions.ts";
import { succeed } from "../../support/succeed.ts";
import { snapshotOf } from "../snapshot.ts";

export class Checkout {
  /** The hash of a Git tree with all files that aren't ignored. */
  readonly snapshot: string;
  /** The paths of these files. */
  readonly files: readonly string[];
  readonly #original: string;
  readonly #folder: string = temporaryFolder("faults-");

  static async open(folder: string): Promise<Checkout> {
    const snapshot = await snapshotOf(folder);
    const list = await succeed(
      ["git", "ls-tree", "-r", "-z", "--name-only", snapshot],
      folder,
    );
    return new Checkout(folder, snapshot, list.split("\0").slice(0, -1));
  }

  private constructor(original: string, snapshot: string, files: string[]) {
    this.#original = original;
    this.snapshot = snapshot;
    this.files = files;
    for (const path of [...files, "vendor"]) {
      const from = join(original, path);
      if (!existsSync(from)) continue;
      cpSync(from, join(this.#folder, path), { recursive: true });
    }
  }

  read(file: string): string {
    return readFileSync(join(this.#folder, file), "utf8");
  }

  copyTo(folder: string): void {
    cpSync(this.#folder, folder, { recursive: true });
  }

  /**
   * Returns the hash of the commit at which HEAD has left the history of another, or
   * nothing if there is none. Later commits on `main` are no part of a branch's change.
   */
  async baseOf(commit: string): Promise<string | undefined> {
    const { code, stdout } = await outcome(
      ["git", "merge-base", "--end-of-options", commit, "HEAD"],
      { cwd: this.#original },
    );
    return code === 0 ? stdout.trim() : undefined;
  }

  /** Returns, for each changed file, the lines that are new or changed since a commit. */
  async linesChangedSince(hash: string): Promise<Map<string, Set<number>>> {
    const diff = await succeed([
      "git",
      ...["-c", "core.quotePath=false", "diff-tree", "-r", "--find-renames"],
      ...["--unified=0", "--no-prefix", "--output-indicator-new=>"],
      ...[hash, this.snapshot],
    ], this.#original);
    const changed = new Map<string, Set<number>>();
    let lines = new Set<number>();
    for (const row of diff.split("\n")) {
      if (row.startsWith("+++ ")) {
        lines = new Set();
        changed.set(row.slice("+++ ".length).trimEnd(), lines);
      }
      const hunk = /^@@ \S+ \+(\d+)(?:,(\d+))? @@/.exec(row);
      if (!hunk) continue;
      const [, first, count = 1] = hunk;
      for (let i = 0; i < Number(count); i++) lines.add(Number(first) + i);
    }
    return changed;
  }
}
