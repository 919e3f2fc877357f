/** The log names the place in the user's code that an error comes from. */
import { assert, assertEquals } from "@std/assert";
import { stderrLog } from "../../lib/core/stdio/log.ts";
import { type AnyNode, ErrorCode, Node, RpcError } from "../../lib/mod.ts";

/** Returns the errors in the log of a node whose handler fails, each with its place. */
async function errorsOf(fail: (node: AnyNode) => unknown): Promise<string> {
  let written = "";
  const { log, flush } = stderrLog("error", () => "n1", {
    write(bytes) {
      written += new TextDecoder().decode(bytes);
      return Promise.resolve(bytes.length);
    },
  });
  const node: AnyNode = new Node();
  node.connect({ send: () => {}, log });
  node.on("fail", () => fail(node) as undefined);
  for (const type of ["init", "fail"]) {
    const body = { type, msg_id: 1, node_id: "n1", node_ids: ["n1"] };
    node.receive(JSON.stringify({ src: "c1", dest: "n1", body }));
  }
  await flush();
  return written;
}

const FAILED = 'n1 error: the handler of "fail" failed: ';

Deno.test("the log names the user's line, also if the library or the runtime throws", async () => {
  const here = String.raw`\(file:.*/error_place_test\.ts:\d+:\d+\)\n$`;
  for (
    const [error, fail] of Object.entries<(node: AnyNode) => unknown>({
      TypeError: (node) =>
        node.rpc("n1", { type: "x", in_reply_to: 1 }, () => {}),
      SyntaxError: () => JSON.parse("{"),
    })
  ) {
    const written = await errorsOf(fail);
    assert(new RegExp(`^${FAILED}${error}: .* ${here}`).test(written), written);
  }
  const refuse = () => {
    throw new RpcError(ErrorCode.abort, "no");
  };
  assertEquals(await errorsOf(refuse), "");
});

Deno.test("an error with several reasons names the first one, and its own place", async () => {
  const written = await errorsOf(() => {
    const reasons = [new RpcError(ErrorCode.timeout, "no reply"), "another"];
    throw new AggregateError(reasons, "All promises were rejected");
  });
  const text =
    "AggregateError: All promises were rejected: RpcError: no reply (file:";
  assert(written.startsWith(FAILED + text), written);
  const odd = Object.assign(new AggregateError([], "odd"), { errors: null });
  assert(
    (await errorsOf(() => {
      throw odd;
    })).startsWith(`${FAILED}AggregateError: odd`),
  );
});

Deno.test("errors with odd stacks are logged, and soon", async () => {
  for (const stack of [Object.create(null), `    at ${" (/".repeat(1e5)}`]) {
    const error = Object.assign(new Error("oops"), { stack });
    const written = await errorsOf(() => {
      throw error;
    });
    assertEquals(written, `${FAILED}Error: oops\n`);
  }
});

Deno.test("the place of an error is found in the stacks of all runtimes", async () => {
  const library =
    new URL("../../lib/core/node/node.ts:9:9", import.meta.url).href;
  const stacks = {
    "file:///me/node.ts:7:11": [
      "f (ext:core/01_core.js:1:2)",
      "async file:///me/node.ts:7:11",
    ],
    "file:///me/a.mjs:7:11": [
      `Node.on (${library})`,
      "async Node.f [as g] (file:///me/a.mjs:7:11)",
    ],
    "/me (old)/b.ts:7:11": [
      "parse (unknown)",
      "f (/me (old)/b.ts:7:11)",
      "/me/c.ts:1:1",
    ],
    "C:\\me\\c.js:7:11": [
      "node:internal/timers:1:2",
      "new C (C:\\me\\c.js:7:11)",
    ],
    "file:///me/d.ts:7:11": [
      "x (file:///me/node_modules/x/x.js:1:1)",
      "y (file:///me/deno/npm/registry.npmjs.org/y/1.0.0/y.js:1:1)",
      "eval (eval at f (file:///me/d.ts:7:11), <anonymous>:3:7)",
    ],
    "": [`Node.on (${library})`, "Array.map (<anonymous>)"],
  };
  for (const [place, frames] of Object.entries(stacks)) {
    const error = new Error("oops\n    at file:///not.ts:1:1");
    error.stack = [error, ...frames].join("\n    at ");
    const written = await errorsOf(() => {
      throw error;
    });
    const suffix = place && ` (${place})`;
    const text = "Error: oops | at file:///not.ts:1:1";
    assertEquals(written, `${FAILED}${text}${suffix}\n`);
  }
});
