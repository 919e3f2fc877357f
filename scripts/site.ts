/** Builds the static site: the playground, and the documents as pages. */
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only this task downloads it
import { Marked } from "npm:marked@18.4.6";
// deno-lint-ignore no-import-prefix
import { gfmHeadingId } from "npm:marked-gfm-heading-id@4.1.5";
import { coloured } from "../lib/tools/report/pages/formatter.ts";
import { LOGO, page } from "../lib/tools/report/pages/page.ts";
import { nonEmpty } from "../lib/util/command_line.ts";
import { readTask } from "./options.ts";
import { build } from "./playground/build.ts";

const root = fileURLToPath(new URL("../", import.meta.url));
/** The documents and pictures of the site. */
const CONTENTS = [
  "README.md",
  "CHANGELOG.md",
  "CONTRIBUTING.md",
  "LICENSE",
  "docs",
  "lib/util/README.md",
  "lib/core/README.md",
  "lib/protocols/README.md",
  "lib/testing/README.md",
  "lib/testing/elections/README.md",
  "lib/testing/causes/detectors/raft/README.md",
  "lib/tools/README.md",
  "lib/commands/README.md",
  "lib/commands/challenges/README.md",
  "lib/tools/diagnosis/README.md",
  "lib/tools/languages/README.md",
  "lib/tools/leaks/README.md",
  "lib/tools/process/README.md",
  "lib/tools/process/native/README.md",
  "lib/tools/report/README.md",
  "lib/protocols/raft/README.md",
  "lib/tools/runner/README.md",
  "lib/tools/search/README.md",
  "lib/tools/source_lines/README.md",
  "playground/README.md",
  "bench/README.md",
  "bench/results",
  "tests/README.md",
  "tests/gallery/README.md",
  "tests/harness/faults/README.md",
  "scripts/README.md",
  "tests/fixtures/verdicts/README.md",
];
/** Matches the documents that become the index of their folder. */
const README = /(^|\/)README\.md$/;
/** The names of the pages in the header. */
const NAVIGATION = {
  "playground.html": "Playground",
  "docs/reaper.html": "The reaper",
  "docs/guide.html": "Guide",
  "docs/index.html": "Manual",
};
/** The rules for long texts, in addition to the shared ones. */
const STYLE = `
header.top, main { max-width: 60rem; margin: 0 auto; }
header.top nav { display: flex; flex-wrap: wrap; gap: 0 14px; margin-left: auto; }
nav a { padding: 4px 0; font-weight: 550; text-decoration: none; }
nav a:hover, nav [aria-current] { text-decoration: underline; text-underline-offset: 4px; }
main.card { margin-bottom: 24px; padding: 8px clamp(14px, 4vw, 40px) 24px; font-size: 16px; line-height: 1.6; }
main :is(p, ul, ol, pre, .wide) { margin: 14px 0; }
main li > :is(p, ul, ol) { margin: 4px 0; }
main :is(ul, ol) { padding-left: 24px; }
main :is(h1, h2, h3) { margin: 32px 0 12px; line-height: 1.25; }
main h1 { margin-top: 20px; font-size: clamp(24px, 5vw, 30px); }
main h2 { font-size: 21px; }
main h3 { font-size: 17px; }
main pre { font-size: 13.5px; }
main table { font-size: 14.5px; }
main img { max-width: 100%; background: #fff; border: 1px solid var(--edge); border-radius: 8px;
  box-shadow: 0 4px 16px rgb(10 20 40 / 14%); }
.hljs-addition, .hljs-deletion { display: inline-block; min-width: 100%;
  background: color-mix(in srgb, currentColor 7%, var(--panel)); }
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
    return isDirectory || /\.(ts|cjs|py|yml)$/.test(href);
  } catch {
    return false; // it may be to a part of a page
  }
}

/** The page of a document. */
function render(path: string, markdown: string): string {
  const to = (target: string) => relative(dirname(path), target) || ".";
  const marked = new Marked(gfmHeadingId(), {
    renderer: {
      code({ text, lang = "" }) {
        const [language] = lang.split(" "); // as in "ts ignore"
        return `<pre tabindex="0"><code>${
          coloured(text, language!)
        }</code></pre>\n`;
      },
      // Folders and source code are not on the site, so their links become text.
      link({ href, tokens }) {
        const text = this.parser.parseInline(tokens);
        const isOnlyNamed = !/^[a-z]+:|^#/.test(href) && isSource(path, href);
        return isOnlyNamed ? text : `<a href="${onSite(href)}">${text}</a>`;
      },
    },
  });
  const body = (marked.parse(markdown, { async: false }) as string)
    .replaceAll("<table>", '<div class="wide" tabindex="0"><table>')
    .replaceAll("</table>", "</table></div>");
  const title = /^# (.*)$/m.exec(markdown)?.[1]?.replaceAll("`", "") ?? path;
  const links = Object.entries(NAVIGATION).map(([target, name]) => {
    const current = target === pageOf(path) ? ' aria-current="page"' : "";
    return `<a href="${to(target)}"${current}>${name}</a>`;
  });
  return page(
    title,
    `<header class="top"><a class="brand" href="${
      to("index.html")
    }">${LOGO}Gyre</a>
<nav aria-label="Site">${links.join("\n")}</nav></header>
<main class="card">${body}</main>`,
    STYLE,
  );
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
write("playground.html", await build());
for (const [path, html] of pages) write(path, html);
const dead = missing(pages);
if (dead.length > 0) {
  console.error(`site: links that lead nowhere:\n  ${dead.join("\n  ")}`);
  Deno.exit(1);
}
console.log(`site: ${site}, ${pages.size + 1} pages`);
