/** Turns the documentation of the API into a part of the playground. */
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only the page's build downloads it
import { Marked } from "npm:marked@18.2.1";

const root = new URL("../../", import.meta.url);

/** Returns `docs/nodes/node-api.md` and the start of `docs/nodes/services.md` as HTML. Links to other documents become plain text. */
export function documentation(): string {
  const read = (name: string) =>
    Deno.readTextFileSync(new URL(`docs/nodes/${name}`, root));
  const [services] = /^#[^]*?(?=^#)/m.exec(read("services.md"))!;
  // People come here to solve the challenges themselves.
  const solution = /This node solves challenge[^]*?```\n\n/;
  const markdown = `${read("node-api.md")}\n#${
    services.replace(solution, "\n")
  }`;
  const marked = new Marked({
    renderer: {
      link({ tokens }) {
        return this.parser.parseInline(tokens);
      },
    },
  });
  return marked.parse(markdown, { async: false });
}
