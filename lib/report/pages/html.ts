/** The HTML skeleton and styles that all report pages share. */

const STYLE =
  `body{font:15px/1.5 system-ui,sans-serif;max-width:960px;margin:2em auto;padding:0 1em;overflow-wrap:anywhere}
pre{background:#f3f4f6;padding:1em;white-space:pre-wrap;border-radius:6px}
h1{font-size:1.5em;line-height:1.3}h2{margin-top:2em}svg{max-width:100%;height:auto;background:#fff}
.wide{overflow-x:auto}.wide svg{max-width:none}
table{border-collapse:collapse;width:100%}th{text-align:left;vertical-align:bottom}
th,td{padding:.3em .6em;overflow-wrap:normal}td{border-top:1px solid #ddd;white-space:nowrap}.number{text-align:right}
iframe{width:min(1560px,98vw);height:1000px;margin-left:calc(50% - min(780px,49vw));border:0}
.valid{color:#2b8a3e}.invalid,.failed{color:#d93025}.unknown{color:#b06000}`;

/** Escapes text for an element, or for an attribute in double quotes. */
export function escape(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;")
    .replaceAll('"', "&quot;");
}

/** Returns a page that needs no other file. `title` is text, and `body` is HTML. */
export function page(title: string, body: string): string {
  return `<!DOCTYPE html>
<html lang="en"><meta charset="utf-8"><title>${escape(title)}</title>
<meta name="viewport" content="width=device-width"><style>${STYLE}</style>
${body}
</html>
`;
}
