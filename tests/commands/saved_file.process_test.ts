/** Unusual paths and entries of `gyre.json`. */
import { assertEquals, assertThrows } from "@std/assert";
import { join } from "node:path";
import { readSaved, writeSaved } from "../../lib/commands/saved/file.ts";
import { UsageError } from "../../lib/util/command_line.ts";
import { test } from "../support/permissions.ts";
import { inFolder } from "./folder.ts";

test("gyre.json: only a program outside the project keeps its absolute path", () =>
  inFolder({}, (folder) => {
    const [path, bin] = [join(folder, "gyre.json"), Deno.execPath()];
    writeSaved(path, new Map([["1", { bin }], ["2", { bin: folder }]]));
    assertEquals(JSON.parse(Deno.readTextFileSync(path)).challenges, {
      1: { bin },
      2: { bin: "." },
    });
    assertEquals([...readSaved(path).entries.values()].map(({ bin }) => bin), [
      bin,
      folder,
    ]);
  }));

test("gyre.json: a file that can't be created is not said to be locked", () =>
  inFolder({}, (folder) => {
    const write = () => writeSaved(join(folder, "gone/gyre.json"), new Map());
    assertThrows(write, UsageError, "gyre.json can't be written: ENOENT");
  }));

test("gyre.json: the example for a wrong entry is a valid one", () =>
  inFolder({ "gyre.json": '{"challenges": {"1": 7}}' }, (folder) => {
    const read = () => readSaved(join(folder, "gyre.json"));
    assertThrows(read, UsageError, 'such as {"bin": "cmd/echo"}');
  }));
