/**
 * Loads test files in groups. The files of a group share an isolate, so that modules
 * are loaded, and compiled by V8, once instead of for each file.
 */
import { filesLike } from "../../support/files.ts";
import { root } from "../../support/root.ts";
import { type Group, groupOf } from "./members.ts";

/** Returns the URLs of a group's test files. */
export function urlsIn(group: Group): string[] {
  return filesLike(/_test\.ts$/, "tests/")
    .filter((path) => groupOf(path) === group)
    .map((path) => new URL(path, root).href);
}

/**
 * Registers the tests of a group. One module imports all its files, because Deno
 * copies its whole module graph for each `import()` of a new module.
 */
export async function load(group: Group): Promise<void> {
  const imports = urlsIn(group).map((url) => `import ${JSON.stringify(url)};`);
  await import(
    `data:text/javascript,${encodeURIComponent(imports.join("\n"))}`
  );
}
