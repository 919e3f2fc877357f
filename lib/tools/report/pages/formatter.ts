/** Colours source code, and formats Markdown. */
// The specifiers are complete, because projects that link to Gyre don't have its import map.
// deno-lint-ignore-file no-import-prefix
// @ts-types="./highlight.d.ts"
import hljs from "npm:highlight.js@11.13.1/lib/core";
// @ts-types="./highlight.d.ts"
import cpp from "npm:highlight.js@11.13.1/lib/languages/cpp";
// @ts-types="./highlight.d.ts"
import diff from "npm:highlight.js@11.13.1/lib/languages/diff";
// @ts-types="./highlight.d.ts"
import go from "npm:highlight.js@11.13.1/lib/languages/go";
// @ts-types="./highlight.d.ts"
import java from "npm:highlight.js@11.13.1/lib/languages/java";
// @ts-types="./highlight.d.ts"
import javascript from "npm:highlight.js@11.13.1/lib/languages/javascript";
// @ts-types="./highlight.d.ts"
import python from "npm:highlight.js@11.13.1/lib/languages/python";
// @ts-types="./highlight.d.ts"
import ruby from "npm:highlight.js@11.13.1/lib/languages/ruby";
// @ts-types="./highlight.d.ts"
import rust from "npm:highlight.js@11.13.1/lib/languages/rust";
// @ts-types="./highlight.d.ts"
import typescript from "npm:highlight.js@11.13.1/lib/languages/typescript";
import { Marked } from "npm:marked@18.4.6";
import { escape } from "../../../testing/util/html.ts";

const LANGUAGES = {
  cpp,
  diff,
  go,
  java,
  javascript,
  python,
  ruby,
  rust,
  typescript,
};
for (const [name, language] of Object.entries(LANGUAGES)) {
  hljs.registerLanguage(name, language);
}
hljs.registerAliases("c", { languageName: "cpp" });

/**
 * Returns code as HTML, with the classes of highlight.js.
 *
 * @param language A name, or a file's extension. An unknown language gets no
 * colours.
 */
export function coloured(code: string, language: string): string {
  return hljs.getLanguage(language)
    ? hljs.highlight(code, { language, ignoreIllegals: true }).value
    : escape(code);
}

/** Returns Markdown as HTML. It keeps HTML in the text, so use it only for Gyre's own documents. */
export function formatted(markdown: string): string {
  return new Marked({
    // The page has headings of its own.
    walkTokens(token) {
      if (token.type === "heading") token.depth += 2;
    },
    renderer: {
      code: ({ text, lang = "" }) =>
        `<pre tabindex="0"><code>${coloured(text, lang)}</code></pre>\n`,
    },
  }).parse(markdown, { async: false });
}
