/**
 * Loads test files in groups. The files of a group share an isolate, so that modules
 * are loaded, and compiled by V8, once instead of for each file.
 */
import { root } from "../process.ts";
import { filesLike } from "./files.ts";

/** The groups, which take about equally long. The first match counts. */
const GROUPS = {
  leaks: /^tests\/leaks\//,
  nodes: /\/(binary|console|journal_option|process_faults|sockets)_test/,
  programs:
    /\/(compile|getting_started|runner\/program|maelstrom|new|setup|tasks)_test/,
  simulator: /\/(explore|sim|verdicts|checkers|custom_workload)/,
  workloads: /^tests\/(peers|raft|released|workloads)\//,
  library: /./,
};

/**
 * Registers the tests of a group.
 *
 * @param group Its name.
 */
export async function load(group: keyof typeof GROUPS): Promise<void> {
  for (const path of filesLike(/_test\.ts$/)) {
    if (path.startsWith("tests/all/")) continue;
    const [name] = Object.entries(GROUPS)
      .find(([, pattern]) => pattern.test(path))!;
    if (name === group) await import(new URL(path, root).href);
  }
}
