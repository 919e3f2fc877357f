/** `gyre test -w callbacks` with real processes. It needs Python. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { fileURLToPath } from "node:url";
import { root } from "../../support/root.ts";
import { gyreTest } from "../../support/runner/program.ts";

const PYTHON = fileURLToPath(
  new URL("solutions/mistakes.py", import.meta.url),
);
const MAIN = fileURLToPath(new URL("main.ts", root));

const VERDICTS = {
  "none": "Valid: both sample cases match",
  "no-reaper":
    "callbacks are still pending after 3.0 s: expired callbacks are never removed",
  "slow": "still pending after 3.0 s: expired callbacks are removed too late",
  "early": "but none may expire before 2.0 s",
  "keeps-answered": "answered RPCs are not removed",
  "counts-every-reply": "a late or repeated reply lowers the count",
  "counts-before":
    "'pending' must include the callback that the request has registered",
  "sends-nothing": "never sent the payload to its target",
  "ids-from-1": "sample case 1: the output differs only in msg_id",
};

const test = (...program: string[]) =>
  gyreTest(["-w", "callbacks", "--seed", "1", "--bin", ...program]);

Deno.test("callbacks: Gyre's node passes, and logs its calls", async () => {
  const { code, stdout } = await test(MAIN);
  assertEquals(code, 0, stdout);
  assertStringIncludes(
    stdout,
    "the callbacks got as many calls as there were RPCs",
  );
});

Deno.test("callbacks: a correct solution in Python passes, and the verdict names each mistake", async () => {
  await Promise.all(
    Object.entries(VERDICTS).map(async ([mistake, verdict]) => {
      const { code, stdout } = await test(PYTHON, "--", mistake);
      assertStringIncludes(stdout, verdict);
      assertEquals(code, mistake === "none" ? 0 : 1, stdout);
    }),
  );
});
