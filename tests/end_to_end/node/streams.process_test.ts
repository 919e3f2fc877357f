/** The standard streams of Node.js, which Deno can run, too. */
import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { outcome } from "../../support/outcome.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";

const ARGS = [
  "run",
  "--quiet",
  fileURLToPath(new URL("copy_stdin.ts", import.meta.url)),
  "prompt:",
];
/** Before 2.9, Deno can't open a pipe as a socket. */
const ignore = Deno.build.os === "windows" ||
  /^2\.[0-8]\./.test(Deno.version.deno);

test({
  name: "streams of Node.js: pipes are sockets",
  ignore,
  async fn() {
    const result = await outcome([Deno.execPath(), ...ARGS], { input: "abc" });
    assertEquals(result, { code: 0, stdout: "abc", stderr: "prompt: true" });
  },
});

test({
  name: "streams of Node.js: files are read and written by another thread",
  ignore,
  async fn() {
    const script = 'cd "$0" && printf abc >in && "$@" <in >out && cat out';
    const result = await outcome([
      "sh",
      "-c",
      script,
      temporaryFolder(),
      Deno.execPath(),
      ...ARGS,
    ]);
    assertEquals(result, { code: 0, stdout: "abc", stderr: "prompt: false" });
  },
});
