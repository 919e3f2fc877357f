/**
 * Journals of earlier versions. `gyre up` of commit a57a86f wrote those in
 * `recorded/`: n2 had lost its disk, and n3 last ran without its journal.
 */
import { assertEquals } from "@std/assert";
import { cpSync } from "node:fs";
import { client, retry, Server, temporary, test, Up } from "./support.ts";

for (const recorded of ["recorded", "../../protocols/raft/journals/format-1"]) {
  test(`a cluster continues with the journals in ${recorded}, and survives a lost disk`, async () => {
    await using server = await Server.start();
    const directory = await Deno.makeTempDir({ dir: temporary });
    cpSync(new URL(recorded, import.meta.url), directory, { recursive: true });
    const acknowledged: Record<string, number> = JSON.parse(
      await Deno.readTextFile(`${directory}/acknowledged.json`),
    );
    await using c1 = await client(server.address);
    for (const lost of ["n1", "n2"]) {
      await using _up = await Up.start(
        ["lin-kv", "--nats", server.address, "--", "--journal", directory],
      );
      for (const id of ["n1", "n2", "n3"]) {
        const [key, value] = [`${lost} ${id}`, 1];
        await retry(() => c1.node.rpc(id, { type: "write", key, value }));
        acknowledged[key] = value;
      }
      for (const [key, value] of Object.entries(acknowledged)) {
        const reply = await retry(() =>
          c1.node.rpc("n3", { type: "read", key })
        );
        assertEquals(reply["value"], value);
      }
      await _up.end("SIGTERM");
      await Deno.remove(`${directory}/${lost}`);
    }
  });
}
