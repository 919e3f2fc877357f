import { assert, assertEquals } from "@std/assert";
import { isFull } from "../../support/form.ts";
import { test } from "../../support/permissions.ts";
import { drawRuns } from "./main.ts";

const folder = new URL("../../../docs/runs/", import.meta.url);

test("runs: the drawings in docs/runs are up to date (update them with deno run -A tests/docs/pictures/main.ts)", async () => {
  const drawings = await drawRuns();
  const files = [...Deno.readDirSync(folder)].map(({ name }) => name);
  assertEquals(files.sort(), [...drawings.keys()].sort());
  const documented = ["nodes/workloads.md", "clusters/raft.md"].map((name) =>
    Deno.readTextFileSync(new URL(`../${name}`, folder))
  ).join();
  for (const [name, drawing] of drawings) {
    assert(Deno.readTextFileSync(new URL(name, folder)) === drawing, name);
    assert(documented.includes(`(../runs/${name})`), name);
  }
});

// Only contributors use this flag. For each change, the test above plays the same runs.
test(
  "runs: --trace prints the messages of a drawing",
  { ignore: !isFull },
  async () => {
    const script = new URL("./main.ts", import.meta.url).href;
    const { stdout } = await new Deno.Command(Deno.execPath(), {
      args: ["run", "--allow-read", script, "--trace", "raft-conflict"],
    }).output();
    const lines = new TextDecoder().decode(stdout).trimEnd().split("\n");
    const drawing = Deno.readTextFileSync(new URL("raft-conflict.svg", folder));
    const drawn = Array.from(
      drawing.matchAll(/data-m="(\d+)"/g),
      ([, m]) => +m!,
    );
    const sent = lines.map((line) => JSON.parse(line))
      .filter(({ e, src }) => e === "send" && src.startsWith("n"));
    assertEquals(sent.map(({ m }) => m), drawn);
    assert(sent.some(({ body }) => body.success === false));
  },
);
