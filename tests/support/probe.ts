import { assert, assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { readEmbedded } from "../../scripts/embed.ts";
import { seed } from "./form.ts";
import { outcome } from "./outcome.ts";

/** Checks that an installation of Gyre gives a node the files of Python's probe. */
export async function assertHasProbe(
  gyre: readonly [string, ...string[]],
  cwd: string,
): Promise<void> {
  // This node only copies the files, as a whole run takes minutes in Node.js.
  const copy = 'cp -R "${PYTHONPATH%%:*}" "$0/python"';
  const node = ["/bin/sh", "--", "-c", copy, cwd];
  const { stdout, stderr } = await outcome([
    ...gyre,
    "leaks",
    "1",
    `--seed=${seed}`,
    "--real-time",
    "--bin",
    ...node,
  ], { cwd });
  assert(existsSync(`${cwd}/python/sitecustomize.py`), stdout + stderr);
  for (const [name, text] of Object.entries(readEmbedded())) {
    if (!name.startsWith("python/")) continue;
    assertEquals(Deno.readTextFileSync(`${cwd}/${name}`), text);
  }
}
