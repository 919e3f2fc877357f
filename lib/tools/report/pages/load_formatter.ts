/** Loads the libraries that colour code and format Markdown, when a report needs them. */
import { moduleUrl } from "../../../util/installation.ts";
import { escape } from "../../../util/html.ts";

/** The exports of `formatter.ts`. Importing its types would make a type check download its packages. */
interface Formatter {
  coloured(code: string, language: string): string;
  formatted(markdown: string): string;
}

/** The time for a checkout's first download of the libraries, in ms. The verdict waits for it. */
const LOAD_MS = 10_000;

const PLAIN: Formatter = {
  coloured: escape,
  formatted: (markdown) => `<pre>${escape(markdown)}</pre>`,
};

let loaded: Promise<Formatter> | undefined;

/** Never rejects: without the libraries, a report shows plain text. */
export function loadFormatter(): Promise<Formatter> {
  return loaded ??= new Promise((resolve) => {
    const timer = setTimeout(() => resolve(PLAIN), LOAD_MS);
    // Not a literal: Deno would download the packages for every test.
    import(moduleUrl("tools/report/pages/formatter")).catch(() => PLAIN)
      .then(resolve).finally(() => clearTimeout(timer));
  });
}
