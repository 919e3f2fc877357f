/** Builds the player of recorded runs, which the reports of `gyre test` contain. */
import { gzipSync } from "node:zlib";
import { bundle, fill } from "./parts.ts";

const root = new URL("../../", import.meta.url);

/**
 * Builds the player: one HTML page. `START-MS` and `RECORDING` in it stand for the
 * recorded run.
 *
 * @returns The page, compressed by gzip, in Base64.
 * @throws {Error} The bundler fails.
 */
export async function buildPlayer(): Promise<string> {
  const [template, style, main, worker, painter] = await Promise.all([
    Deno.readTextFile(new URL("playground/replay/index.html", root)),
    bundle("playground/replay/style.css"),
    bundle("playground/replay/main.tsx"),
    bundle("playground/replay/worker.ts"),
    bundle("playground/painter.ts"),
  ]);
  const parts = {
    style,
    "main-code": main,
    "worker-code": `globalThis.recording=RECORDING;${worker}`,
    "painter-code": painter,
  };
  const html = Object.entries(parts)
    .reduce((html, [id, text]) => fill(html, id, text), template);
  return gzipSync(html, { level: 9 }).toString("base64");
}
