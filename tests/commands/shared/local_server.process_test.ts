/** The server of `gyre serve` and `gyre playground`. */
import type { Server, ServerResponse } from "node:http";
import { assertEquals, assertRejects } from "@std/assert";
import { main as playground } from "../../../lib/commands/playground/main.ts";
import { serveLocally } from "../../../lib/commands/shared/local_server.ts";
import { errorCode } from "../../../lib/util/describe_error.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { runMain } from "../../support/run_script.ts";

test("a local server announces its address, and serves until it closes", async () => {
  const announced = Promise.withResolvers<string>();
  using _ = replaced(console, { log: announced.resolve });
  function answerOnce(this: Server, _: unknown, response: ServerResponse) {
    response.setHeader("connection", "close").end("a page");
    this.close();
  }
  const serving = serveLocally(0, "2 runs", answerOnce);
  const [, url, port] =
    /^2 runs: (http:\/\/127\.0\.0\.1:(\d+)\/) \(Ctrl\+C ends it\)$/.exec(
      await announced.promise,
    )!;
  const second = await assertRejects(() =>
    serveLocally(Number(port), "", () => {})
  );
  assertEquals(errorCode(second), "EADDRINUSE");
  assertEquals(await (await fetch(url!)).text(), "a page");
  await serving;
});

test("playground: a port is refused if nothing is served", async () => {
  const { code, stderr } = await runMain(playground, "--build", "--port", "1");
  assertEquals(
    [code, stderr],
    [
      2,
      "gyre playground: --port is of no use with --build: nothing is served (try --help)\n",
    ],
  );
});
