/** Takes the screenshots that the README and the manual show. */
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only this task downloads it
import UPNG from "npm:upng-js@2.1.0";
import { oneOf } from "../../../lib/util/command_line.ts";
import { readTask } from "../../../scripts/options.ts";
import { hasBrowser, launch } from "../../support/browser.ts";
import { Project } from "../../support/project.ts";
import { root } from "../../support/root.ts";
import { photographReaper } from "./reaper_picture.ts";
import { photographReport } from "./report_picture.ts";

/** The pictures, by the name of their file in `docs/`. */
const PICTURES = {
  reaper: { photograph: photographReaper, colours: 64 },
  report: { photograph: photographReport, colours: 128 },
};

/** Reduces a PNG to a few colours, which makes the file much smaller. */
function withPalette(png: Uint8Array, colours: number): Uint8Array {
  const image = UPNG.decode(new Uint8Array(png).buffer);
  const { width, height } = image;
  return new Uint8Array(
    UPNG.encode(UPNG.toRGBA8(image), width, height, colours),
  );
}

const { values: { only } } = readTask({
  name: "deno run -A tests/docs/pictures/screenshots.ts",
  does:
    "takes docs/reaper.png and docs/report.png again; needs Chromium, and Go for the report",
  flags: {
    only: {
      value: "reaper|report",
      help: "take only this picture",
      parse: oneOf(Object.keys(PICTURES)),
    },
  },
});
if (!hasBrowser) Deno.exit(1);
await using project = new Project();
await using browser = await launch();
for (const [name, { photograph, colours }] of Object.entries(PICTURES)) {
  if (only !== undefined && name !== only) continue;
  const png = withPalette(await photograph(browser, project.dir), colours);
  const path = `docs/${name}.png`;
  Deno.writeFileSync(new URL(path, root), png);
  console.log(`${path}: ${png.length} bytes`);
}
