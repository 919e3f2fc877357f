import config from "../../deno.json" with { type: "json" };

/** The project's directory. */
export const root: URL = new URL("../../", import.meta.url);

/** The files that each copy of the checkout needs. Deno before 2.9 requires all members of a workspace. */
export const CONFIG_FILES: readonly string[] = [
  "deno.json",
  ...config.workspace.map((member) => `${member}/deno.json`),
];

/** Reads a text file by its path from {@linkcode root}. */
export function readFromRoot(path: string): string {
  return Deno.readTextFileSync(new URL(path, root));
}
