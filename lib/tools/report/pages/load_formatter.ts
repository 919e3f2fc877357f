/** Loads the libraries that colour code and format Markdown, when a report needs them. */
import { moduleUrl } from "../../util/installation.ts";
import { escape } from "../../../testing/util/html.ts";

/** The exports of `formatter.ts`. Importing its types would make a type check download its packages. */
interface Formatter {
  coloured(code: string, language: string): string;
  formatted(markdown: string): string;
}

/**
 * The longest wait for the libraries, in ms. A checkout without set-up must
 * first download them, and that delays the verdict.
 */
const LOAD_MS = 10_000;

/** The fallback, which only escapes its input. */
const PLAIN: Formatter = {
  coloured: escape,
  formatted: (markdown) => `<pre>${escape(markdown)}</pre>`,
};

let loaded: Promise<Formatter> | undefined;

/**
 * Loads the formatter once. It never rejects: if the libraries can't be loaded
 * in time, it resolves to a formatter for plain text.
 */
export function loadFormatter(): Promise<Formatter> {
  loaded ??= importOrFallBack();
  return loaded;
}

function importOrFallBack(): Promise<Formatter> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(PLAIN), LOAD_MS);
    // With a literal specifier, Deno would download the packages for every
    // test.
    import(moduleUrl("tools/report/pages/formatter")).catch(() => PLAIN)
      .then(resolve).finally(() => clearTimeout(timer));
  });
}
