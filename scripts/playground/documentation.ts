/** Turns the documentation of the API into a part of the playground. */
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only the page's build downloads it
import { Marked } from "npm:marked@18.4.6";

const root = new URL("../../", import.meta.url);

/** Returns the API's page as HTML. Links to other documents become plain text. */
export function documentation(): string {
  const markdown = Deno.readTextFileSync(
    new URL("docs/reference/node-api.md", root),
  );
  const marked = new Marked({
    renderer: {
      link({ tokens }) {
        return this.parser.parseInline(tokens);
      },
    },
  });
  return marked.parse(markdown, { async: false });
}
