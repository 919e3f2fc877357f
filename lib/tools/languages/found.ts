/** The result of a search for programs in a repository. */
import type { SourceFile } from "./source_file.ts";

/** A file or package that could be a node. */
export interface Found {
  /** The path to pass to `--bin`. */
  path: string;
  /**
   * The kind of the file, or "module" for a script that another script imports.
   * A script that reads stdin is a "program" if a manifest or its name marks it
   * as an entry point.
   */
  kind: SourceFile["kind"] | "module";
  /** Set for a program that the user builds: its path without the output folders. */
  alias?: string;
  /**
   * Whether the file is Go or Rust at the top of the searched folder, so that
   * the folder may be its package.
   */
  isAtTop?: boolean;
  /**
   * Whether a project's manifest names the file as a program. A project that
   * the user builds, or its executable, also counts if the folder has no other
   * program that reads stdin.
   */
  isDeclared?: boolean;
  /**
   * Whether the file is Python or JavaScript that doesn't seem to read stdin,
   * not even through its imports.
   */
  ignoresInput?: boolean;
}
