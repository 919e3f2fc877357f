/** Bundles scripts, and puts them into pages. */
import { runBundler } from "../bundler.ts";

const root = new URL("../../", import.meta.url);

/** Puts text into the empty element with an id. */
export function fill(html: string, id: string, text: string): string {
  const start = html.indexOf(` id="${id}"></`);
  if (start === -1) {
    throw new Error(`playground/index.html has no empty '${id}'`);
  }
  const at = html.indexOf("></", start) + 1;
  return html.slice(0, at) + text + html.slice(at);
}

/**
 * Bundles a module and all that it imports for a `<script>`, or a style sheet for a
 * `<style>`.
 *
 * @param entry The file's path in the repository.
 * @throws {Error} The bundler fails.
 */
export async function bundle(entry: string): Promise<string> {
  const script = await runBundler([
    "--platform=browser",
    "--format=iife", // a `file:` page can't load modules from blobs
    "--minify",
    entry,
  ], root);
  return escaped(script);
}

/** Escapes strings in a script that would end its element or start a comment. */
export function escaped(script: string): string {
  return script.replaceAll("</script", "<\\/script")
    .replaceAll("<!--", "<\\!--");
}
