/** The docs that the package `@gyre/cli` contains. */
import { Buffer } from "node:buffer";
import { posix } from "node:path";
import { MANUAL } from "../../lib/tools/process/assets.ts";
import { type Files, readFiles } from "../../lib/tools/process/files.ts";

/** Matches a Markdown link to a relative path, and captures its text and its path. */
const LINK = /\[([^[\]]*)\]\((?![a-z]+:)([^)#]+)[^)]*\)/g;

/** Reads the docs of a checkout. A link to any other file becomes plain text. */
export function readManual(root: string): Files {
  const files = readFiles(root, MANUAL);
  const paths = [...files.keys()];
  for (const page of paths.filter((path) => path.endsWith(".md"))) {
    const text = String(files.get(page)).replace(LINK, (link, label, to) => {
      // With a slash at the end of both, one comparison finds a file or a folder.
      const target = posix.join(page, "..", to, "/");
      const exists = paths.some((path) => `${path}/`.startsWith(target));
      return exists ? link : label;
    });
    files.set(page, Buffer.from(text));
  }
  return files;
}
