/** Runs the transcripts in `transcripts/`. `UPDATE=1` rewrites them. */
import { assertEquals } from "@std/assert";
import { hasPermissions } from "../../support/permissions.ts";
import { transcribe } from "./transcript.ts";

const directory = new URL("transcripts/", import.meta.url);
const files = hasPermissions ? [...Deno.readDirSync(directory)] : [];

for (const name of files.map(({ name }) => name).sort()) {
  Deno.test(`raft, transcript ${name}`, async () => {
    const file = new URL(name, directory);
    const text = await Deno.readTextFile(file);
    const said = transcribe(text);
    if (Deno.env.get("UPDATE") === "1") await Deno.writeTextFile(file, said);
    else assertEquals(said, text);
  });
}
