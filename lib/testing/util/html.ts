/** Builds and transforms HTML, escaping text to prevent markup injection. */

/** Escapes text for an element, or for an attribute in double quotes. */
export function escape(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;")
    .replaceAll('"', "&quot;");
}

/**
 * Decodes the entities in Gyre's pages. `&amp;` is last, so that nothing is
 * decoded twice.
 */
function decodeEntities(html: string): string {
  return html
    .replaceAll("&lt;", "<")
    .replaceAll("&gt;", ">")
    .replaceAll("&quot;", '"')
    .replaceAll("&#x27;", "'")
    .replaceAll("&amp;", "&");
}

const CODE = /<script[^]*?<\/script>|<style[^]*?<\/style>/;
const BETWEEN_TAGS = /(?<=>)[^<]+/;
const ARIA_LABEL = /(?<= aria-label=")[^"]+/;
/** Scripts and styles are matched whole, so that their code isn't mistaken for text. */
const CODE_OR_TEXT = new RegExp(
  `${CODE.source}|${BETWEEN_TAGS.source}|${ARIA_LABEL.source}`,
  "g",
);

/**
 * Passes all text nodes and `aria-label`s of `html` to `transform`, unescaped and in
 * order, and puts its results in their places. Tags, scripts and styles stay intact.
 * Text before the first tag is skipped.
 */
export function mapTexts(
  html: string,
  transform: (texts: readonly string[]) => readonly string[],
): string {
  const isText = (part: string) => !part.startsWith("<");
  const parts = html.match(CODE_OR_TEXT) ?? [];
  const results = transform(parts.filter(isText).map(decodeEntities)).values();
  return html.replace(CODE_OR_TEXT, (part) => {
    if (!isText(part)) return part;
    const { value: result = "" } = results.next();
    // Unchanged text is kept as it is, because `escape` doesn't restore every entity.
    return result === decodeEntities(part) ? part : escape(result);
  });
}

/** Trusted HTML, which {@linkcode markup} inserts without escaping. */
export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A value to interpolate. Strings are escaped; `false` and `undefined` are omitted. */
export type Content =
  | Html
  | string
  | number
  | false
  | undefined
  | readonly Content[];

/** A template tag that builds HTML, escaping all interpolated strings. */
export function markup(
  literals: TemplateStringsArray,
  ...contents: readonly Content[]
): Html {
  // No content follows the last literal, and `undefined` renders as "".
  const parts = literals.map((literal, i) => literal + render(contents[i]));
  return new Html(parts.join(""));
}

function render(content: Content): string {
  if (content instanceof Html) return content.text;
  if (Array.isArray(content)) return content.map(render).join("");
  if (content === false || content === undefined) return "";
  return escape(String(content));
}
