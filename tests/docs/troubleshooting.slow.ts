/** Users search docs/troubleshooting.md for Gyre's messages, so it must quote them exactly. */
import { assert, assertEquals } from "@std/assert";
import { startGyre } from "../gallery/gyre.ts";
import { filesLike } from "../support/files.ts";
import { temporaryFolder, test } from "../support/permissions.ts";
import { readFromRoot } from "../support/root.ts";

const READS_STDIN = "import sys\nsys.stdin.read()\n";

/** Programs that Gyre refuses to start, which the gallery lacks. */
const REFUSED = [
  { bin: ".", files: [], text: "" },
  { bin: ".", files: ["echo_a.py", "echo_b.py"], text: READS_STDIN },
  { bin: "echo.c", files: ["echo.c"], text: "int main() {}\n" },
  { bin: "solution", files: ["solution"], text: "#!/bin/sh\n" },
  { bin: "script", files: ["script"], text: "#!/bin/sh\r\n", mode: 0o755 },
];

test({
  name: "each message on the page is in Gyre's output or source",
  ignore: Deno.build.os === "windows",
  async fn() {
    await using gyre = startGyre(false);
    const texts = [
      ...filesLike(/\.out$/, "tests/gallery/"),
      ...filesLike(/\.ts$/, "lib/"),
    ].map(readFromRoot);
    for (const { bin, files, text, mode = 0o644 } of REFUSED) {
      const cwd = temporaryFolder("gyre-refused-");
      for (const file of files) {
        Deno.writeTextFileSync(`${cwd}/${file}`, text, { mode });
      }
      texts.push((await gyre.run(cwd, ["test", "1", "--bin", bin])).stderr);
    }
    const quotes = readFromRoot("docs/troubleshooting.md").match(
      /(?<=^> ).*/gm,
    );
    assert(quotes);
    const isReal = (quote: string) =>
      texts.some((text) => text.includes(quote.replace("…", "").trim()));
    assertEquals(quotes.filter((quote) => !isReal(quote)), []);
  },
});
