/** Keeps the user's text from becoming markup. */

/** Escapes text for an element, or for an attribute in double quotes. */
export function escape(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;")
    .replaceAll('"', "&quot;");
}

/** Decodes the entities in Gyre's pages. `&amp;` is last, so that nothing is decoded twice. */
function unescape(html: string): string {
  return html
    .replaceAll("&lt;", "<")
    .replaceAll("&gt;", ">")
    .replaceAll("&quot;", '"')
    .replaceAll("&#x27;", "'")
    .replaceAll("&amp;", "&");
}

const SCRIPT = /<script[^]*?<\/script>/;
const BETWEEN_TAGS = /(?<=>)[^<]+/;
const LABEL = /(?<= aria-label=")[^"]+/;
/** A script matches as a whole, so that no part of it is taken for text. */
const SCRIPT_OR_TEXT = new RegExp(
  `${SCRIPT.source}|${BETWEEN_TAGS.source}|${LABEL.source}`,
  "g",
);

/** Changes all the text of a page's body, but not its tags and scripts. */
export function mapText(
  html: string,
  change: (text: string) => string,
): string {
  return html.replace(SCRIPT_OR_TEXT, (part) => {
    const isScript = part.startsWith("<");
    if (isScript) return part;
    const text = unescape(part);
    const changed = change(text);
    return changed === text ? part : escape(changed);
  });
}

/** HTML that {@linkcode markup} inserts as it is. */
export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A part of a page. Strings are text. `false` and `undefined` add nothing. */
export type Content =
  | Html
  | string
  | number
  | false
  | undefined
  | readonly Content[];

/** A template tag that builds HTML, and escapes all strings. */
export function markup(
  literals: TemplateStringsArray,
  ...contents: readonly Content[]
): Html {
  const parts = literals.map((literal, i) => literal + render(contents[i]));
  return new Html(parts.join(""));
}

function render(content: Content): string {
  if (content instanceof Html) return content.text;
  if (Array.isArray(content)) return content.map(render).join("");
  if (content === false || content === undefined) return "";
  return escape(String(content));
}
