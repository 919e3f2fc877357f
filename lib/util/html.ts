/** Keeps the user's text from becoming markup. */

/** Escapes text for an element, or for an attribute in double quotes. */
export function escape(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;")
    .replaceAll('"', "&quot;");
}

/** Matches a script, a text between tags, or the text of a label. */
const TEXT = /<script[^]*?<\/script>|(?<=>)[^<]+|(?<= aria-label=")[^"]+/g;

/** Changes all the text of a page's body, but not its tags and scripts. */
export function mapText(
  html: string,
  change: (text: string) => string,
): string {
  return html.replace(TEXT, (part) => {
    if (part.startsWith("<")) return part;
    const text = part.replaceAll("&lt;", "<").replaceAll("&gt;", ">")
      .replaceAll("&quot;", '"').replaceAll("&#x27;", "'").replaceAll(
        "&amp;",
        "&",
      );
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
  tags: TemplateStringsArray,
  ...contents: readonly Content[]
): Html {
  return new Html(tags.map((tag, i) => tag + htmlOf(contents[i])).join(""));
}

function htmlOf(content: Content): string {
  if (content instanceof Html) return content.text;
  if (Array.isArray(content)) return content.map(htmlOf).join("");
  return content === false || content === undefined ? "" : escape(`${content}`);
}
