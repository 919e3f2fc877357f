/**
 * Loads test files in groups. The files of a group share an isolate, so that modules
 * are loaded, and compiled by V8, once instead of for each file.
 */
import { root } from "../../support/root.ts";
import { filesLike } from "../../support/files.ts";

/** The groups, which take about equally long. The first match counts. */
export const GROUPS = {
  tools: /^tests\/tools\/(?!leaks)/,
  simulator: /^tests\/(testing|protocols)\//,
  programs: /^tests\/(commands|end_to_end|scripts)\//,
  library: /./,
};

/**
 * Registers the tests of a group.
 *
 * @param group Its name.
 */
export async function load(group: keyof typeof GROUPS): Promise<void> {
  for (const path of filesLike(/_test\.ts$/, "tests/")) {
    const [name] = Object.entries(GROUPS)
      .find(([, pattern]) => pattern.test(path))!;
    if (name === group) await import(new URL(path, root).href);
  }
}
