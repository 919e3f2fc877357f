/**
 * Runs the examples in the docs and in doc comments. `deno test --doc` does so too,
 * but starts an isolate for each.
 */
import { root } from "../../support/root.ts";
import { filesLike } from "../../support/files.ts";

for (const path of filesLike(/\.(md|ts|tsx)$/)) {
  const file = new URL(path, root);
  const text = Deno.readTextFileSync(file);
  // In a doc comment, each line starts with an asterisk.
  const blocks = text.matchAll(/^( *\* )?```(js|ts)\n(.*?)^\1```$/gms);
  for (const { 1: margin = "", 2: language, 3: code, index } of blocks) {
    const place = `${path}:${text.slice(0, index).split("\n").length}`;
    const lines = code!.split("\n").map((line) => line.slice(margin.length));
    const source = lines.join("\n")
      .replace(/(?<= from ")\.[^"]+/g, (module) => new URL(module, file).href);
    const type = language === "ts" ? "typescript" : "javascript";
    // The place at the end of the URL is part of the stacks of errors.
    const url = `data:text/${type},${encodeURIComponent(source)}//${place}`;
    if (source.includes("Deno.test(")) await import(url);
    else Deno.test(`example: ${place}`, async () => void await import(url));
  }
}
