/** Builds the static site: the playground, and the documents as pages. */
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only this task downloads it
import { Marked } from "npm:marked@18.2.1";
// deno-lint-ignore no-import-prefix
import { gfmHeadingId } from "npm:marked-gfm-heading-id@4.1.4";
import { nonEmpty } from "../lib/util/command_line.ts";
import { readTask } from "./options.ts";
import { build } from "./playground/build.ts";

const root = fileURLToPath(new URL("../", import.meta.url));
/** The documents and pictures of the site. */
const CONTENTS = [
  "README.md",
  "CONTRIBUTING.md",
  "LICENSE",
  "docs",
  "lib/commands/README.md",
  "lib/explain/README.md",
  "lib/process/README.md",
  "lib/raft/README.md",
  "lib/search/README.md",
  "playground/README.md",
  "bench/README.md",
  "bench/results",
  "tests/verdicts/README.md",
];
/** Matches the documents that become the index of their folder. */
const README = /(^|\/)README\.md$/;
const STYLE = `
:root { color-scheme: light dark; }
body { max-width: 60rem; margin: 0 auto; padding: 1rem 1.25rem 4rem;
  font: 16px/1.6 system-ui, -apple-system, "Segoe UI", Roboto, sans-serif; }
nav { display: flex; flex-wrap: wrap; gap: .25rem 1.25rem; padding-bottom: .5rem;
  border-bottom: 1px solid color-mix(in srgb, currentColor 25%, transparent); }
h1, h2, h3 { line-height: 1.25; margin: 2rem 0 .75rem; }
img { max-width: 100%; height: auto; background: #fff; border-radius: 8px; }
pre, .table { overflow: auto; }
pre, code { background: color-mix(in srgb, currentColor 8%, transparent); border-radius: 4px; }
code { padding: .1em .3em; font: .9em ui-monospace, Menlo, Consolas, monospace; }
pre { padding: .75rem 1rem; } pre code { padding: 0; background: none; }
table { border-collapse: collapse; } th, td { padding: .3rem .7rem; text-align: left;
  border-bottom: 1px solid color-mix(in srgb, currentColor 20%, transparent); vertical-align: top; }
a { color: light-dark(#2f4bc7, #91a7ff); }
`;

const { values } = readTask({
  name: "deno task site",
  does: "builds the static site: the playground, and the documents as pages",
  flags: {
    output: {
      value: "DIR",
      help: "the site's folder (default: dist/site)",
      parse: nonEmpty,
    },
  },
});
const site = resolve(values.output ?? join(root, "dist/site"));

/** All files of a file or folder, as paths from the project's root. */
function filesOf(path: string): string[] {
  if (Deno.statSync(join(root, path)).isFile) return [path];
  return Array.from(Deno.readDirSync(join(root, path)))
    .flatMap(({ name }) => filesOf(`${path}/${name}`));
}

/** Returns the path of a document's page. */
function pageOf(path: string): string {
  return README.test(path)
    ? path.replace(README, "$1index.html")
    : path.replace(/\.md$/, ".html");
}

/** Returns the target of a document's link on the site. */
function onSite(href: string): string {
  if (/^[a-z]+:|^#/.test(href)) return href;
  const [file, anchor] = href.split("#");
  return pageOf(file!) + (anchor === undefined ? "" : `#${anchor}`);
}

/** Whether a document's link is to a folder or to source code, which have no page. */
function isSource(path: string, href: string): boolean {
  try {
    const { isDirectory } = Deno.statSync(join(root, dirname(path), href));
    return isDirectory || /\.(ts|yml)$/.test(href);
  } catch {
    return false; // it may be to a part of a page
  }
}

/** The page of a document. */
function render(path: string, markdown: string): string {
  const to = (page: string) => relative(dirname(path), page) || ".";
  const marked = new Marked(gfmHeadingId(), {
    renderer: {
      // Folders and source code are not on the site, so their links become text.
      link({ href, tokens }) {
        const text = this.parser.parseInline(tokens);
        const isOnlyNamed = !/^[a-z]+:|^#/.test(href) && isSource(path, href);
        return isOnlyNamed ? text : `<a href="${onSite(href)}">${text}</a>`;
      },
    },
  });
  const body = (marked.parse(markdown, { async: false }) as string)
    .replaceAll("<table>", '<div class="table" tabindex="0"><table>')
    .replaceAll("</table>", "</table></div>");
  const title = /^# (.*)$/m.exec(markdown)?.[1] ?? path;
  const links = [
    ["index.html", "Gyre"],
    ["playground.html", "Playground"],
    ["docs/reaper.html", "The reaper"],
    ["docs/guide.html", "Guide"],
    ["docs/index.html", "Manual"],
  ].map(([page, name]) => `<a href="${to(page!)}">${name}</a>`);
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>${STYLE}</style>
<nav aria-label="Site">${links.join("\n")}</nav>
<main>${body}</main>
</html>
`;
}

function write(path: string, contents: string | Uint8Array): void {
  const file = join(site, path);
  Deno.mkdirSync(dirname(file), { recursive: true });
  if (typeof contents === "string") Deno.writeTextFileSync(file, contents);
  else Deno.writeFileSync(file, contents);
}

/** Returns the dead links of the pages. */
function missing(pages: ReadonlyMap<string, string>): string[] {
  return [...pages].flatMap(([page, html]) =>
    Array.from(html.matchAll(/ (?:href|src)="([^"]+)"/g), ([, href]) => href!)
      .filter((href) => !/^[a-z]+:/.test(href))
      .filter((href) => {
        const [file, anchor] = href.split("#");
        const target = file === ""
          ? page
          : join(dirname(page), file!).replaceAll("\\", "/");
        const found = pages.get(target);
        if (found === undefined) {
          try {
            return !Deno.statSync(join(site, target)).isFile;
          } catch {
            return true;
          }
        }
        return anchor !== undefined && !found.includes(`id="${anchor}"`);
      })
      .map((href) => `${page}: ${href}`)
  );
}

const pages = new Map<string, string>();
for (const path of CONTENTS.flatMap(filesOf)) {
  if (path.endsWith(".md")) {
    const html = render(path, Deno.readTextFileSync(join(root, path)));
    pages.set(pageOf(path), html);
  } else write(path, Deno.readFileSync(join(root, path)));
}
write("playground.html", (await build()).html);
for (const [path, html] of pages) write(path, html);
const dead = missing(pages);
if (dead.length > 0) {
  console.error(`site: links that lead nowhere:\n  ${dead.join("\n  ")}`);
  Deno.exit(1);
}
console.log(`site: ${site}, ${pages.size + 1} pages`);
