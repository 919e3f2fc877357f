/** `gyre up --` with nodes in other languages. */
import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { root } from "../../support/root.ts";
import { client, hasServer, Server, temporary, test, Up } from "./support.ts";

const ADDITIONS = 300;
/** On a busy machine, the additions take longer than the default timeout. */
const PATIENTLY = { timeoutMs: 30_000 };
const NODES = ["n1", "n2", "n3"];

/** Sends concurrent additions to all nodes of a counter, and compares their sums. */
async function countOn(program: string): Promise<void> {
  await using server = await Server.start();
  await using _up = await Up.start(["--nats", server.address, "--", program]);
  await using c1 = await client(server.address);
  await Promise.all(Array.from(
    { length: ADDITIONS },
    (_, i) => c1.node.rpc(NODES[i % 3]!, { type: "add", delta: i }, PATIENTLY),
  ));
  const sums = await Promise.all(
    NODES.map((id) => c1.node.rpc(id, { type: "read" })),
  );
  const sum = ADDITIONS * (ADDITIONS - 1) / 2;
  assertEquals(sums.map(({ value }) => value), [sum, sum, sum]);
}

test("nodes in Python return the right sum after 300 concurrent additions", () =>
  countOn(fileURLToPath(new URL("nodes/counter.py", import.meta.url))));

/** Builds the node that uses Maelstrom's Go library. Prints a warning if that is impossible. */
async function buildGoNode(): Promise<string | undefined> {
  const cwd = await Deno.makeTempDir({ dir: temporary });
  const source = new URL("nodes/counter.go", import.meta.url);
  await Deno.copyFile(source, `${cwd}/main.go`);
  for (const name of ["go.mod", "go.sum"]) { // the library's version
    const pinned = new URL(`bench/peers/go/${name}`, root);
    await Deno.copyFile(pinned, `${cwd}/${name}`);
  }
  const go = async (...args: string[]) => {
    const { success, stderr } = await new Deno.Command("go", { args, cwd })
      .output();
    if (!success) throw new Error(new TextDecoder().decode(stderr).trim());
  };
  try {
    await go("mod", "download");
  } catch (error) {
    console.error(
      `!!! gyre up is NOT tested with Maelstrom's Go library: ${
        (error as Error).message
      } !!!`,
    );
    return undefined;
  }
  await go("build", "-o", "counter");
  return `${cwd}/counter`;
}

const goNode = hasServer ? await buildGoNode() : undefined;
Deno.test({
  name: "nodes in Go return the right sum after 300 concurrent additions",
  ignore: goNode === undefined,
  fn: () => countOn(goNode!),
});
