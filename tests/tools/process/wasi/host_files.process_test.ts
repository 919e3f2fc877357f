/** The machine's files, as a program in WebAssembly sees them. */
import { assert, assertEquals } from "@std/assert";
import { join } from "node:path";
import { HostEntries } from "../../../../lib/tools/process/wasi/host_files.ts";
import { Directory, File } from "../../../../lib/tools/process/wasi/shim.ts";
import { inFolder } from "../../../support/commands/folder.ts";
import { test } from "../../../support/permissions.ts";

test("WASI: a file of the machine is copied once, unless it is huge or the program has its own", () =>
  inFolder({ "etc/config": "text", log: "", own: "" }, (folder) => {
    Deno.truncateSync(join(folder, "log"), 2 ** 24 + 1);
    const own = new File([]);
    const entries = new HostEntries(folder, [["own", own]]);
    assert(entries.get("own") === own);
    assertEquals(entries.get("log"), undefined);
    assertEquals(entries.get("missing"), undefined);
    const etc = entries.get("etc");
    assert(etc instanceof Directory);
    const config = etc.contents.get("config");
    assert(config instanceof File);
    assertEquals(new TextDecoder().decode(config.data), "text");
    entries.delete("etc");
    assertEquals(entries.get("etc"), undefined);
  }));
