// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that only this task downloads it
/** Builds the playground as a single HTML file. */
import { createHash } from "node:crypto";
import { minify } from "npm:terser@5.51.4";
import { readApi } from "./api.ts";
import { bundle, escaped, fill } from "./parts.ts";
import { documentation } from "./documentation.ts";

const root = new URL("../../", import.meta.url);

/**
 * Builds the page, and returns its HTML.
 *
 * @throws {Error} The bundler fails.
 */
export async function build(): Promise<string> {
  const [template, style, main, worker, painter, code, api] = await Promise.all(
    [
      Deno.readTextFile(new URL("playground/index.html", root)),
      bundle("playground/style.css"),
      bundle("playground/main.tsx").then(shortened),
      bundle("playground/worker/worker.ts").then((script) =>
        shortened(script, true)
      ),
      bundle("playground/painter.ts").then(shortened),
      bundle("playground/editor/editor.ts"),
      readApi(),
    ],
  );
  const data = { gyreApi: api, gyreReference: documentation() };
  const editor = `Object.assign(globalThis,${
    escaped(JSON.stringify(data))
  });${code}`;
  const hash = createHash("sha256").update(main).digest("base64");
  const parts = {
    style,
    "main-code": main,
    "worker-code": worker,
    "painter-code": painter,
    "editor-code": editor,
  };
  let html = template.replace("HASH-OF-MAIN", hash).replace(/^ +/gm, "");
  for (const [id, text] of Object.entries(parts)) html = fill(html, id, text);
  return html;
}

/**
 * Minifies a script again. After gzip, Terser saves 6 kB more than the bundler.
 *
 * @param hasPureGetters Whether unused reads of properties may go. In the page, reading a signal subscribes to it.
 */
async function shortened(
  script: string,
  hasPureGetters: boolean = false,
): Promise<string> {
  return escaped(
    (await minify(script, {
      ecma: 2020,
      // `x === 0` and `a(); b()` compress better than `0 === x` and `a(), b()`.
      compress: {
        passes: 3,
        lhs_constants: false,
        sequences: false,
        pure_getters: hasPureGetters || "strict",
      },
      mangle: { nth_identifier: { get: nameOf } },
    })).code!,
  );
}

/** Returns the nth short name. Frequent lower-case letters compress better than Terser's 54 characters. */
function nameOf(n: number): string {
  const letters = "tesinroalcdupmhfgybvwkx";
  const rest = Math.floor(n / letters.length);
  return letters[n % letters.length] + (rest > 0 ? nameOf(rest - 1) : "");
}
