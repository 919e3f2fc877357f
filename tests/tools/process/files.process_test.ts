/** Sets of files, the folder of a run, and the files that nodes leave there. */
import { Buffer } from "node:buffer";
import { existsSync, statSync, truncateSync } from "node:fs";
import { basename, join } from "node:path";
import { assert, assertEquals, assertThrows } from "@std/assert";
import {
  pack,
  readFiles,
  unpack,
  writeFiles,
} from "../../../lib/tools/process/files.ts";
import { MachineError } from "../../../lib/tools/process/machine.ts";
import { readNodeFiles } from "../../../lib/tools/process/node_files.ts";
import {
  createRunFolder,
  maskFolderName,
  nodeWorkplaceIn,
  removeRunFolder,
} from "../../../lib/tools/process/run_folder.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";

posixTest("files survive packing, and only scripts become executable", () => {
  const source = folderWith({
    "a/z": Uint8Array.of(255),
    "a/b/run": "#!/bin/sh",
    top: "#",
    other: "",
  });
  const files = readFiles(source, ["top", "a/", "missing"]);
  assertEquals([...files.keys()], ["top", "a/b/run", "a/z"]);
  const target = folderWith();
  writeFiles(target, unpack(pack(files)));
  assertEquals(readFiles(target, ["top", "a"]), files);
  assertEquals(
    ["top", "a/b/run"].map((name) => statSync(join(target, name)).mode & 0o100),
    [0, 0o100],
  );
});

posixTest(
  "a run keeps its nodes' smallest files, up to 20 MB, and follows no links",
  () => {
    assertEquals(readNodeFiles(folderWith()), undefined);
    const folder = folderWith({ huge: "", "sub/.small": "ab", empty: "" });
    truncateSync(join(folder, "huge"), 20e6 - 1);
    Deno.symlinkSync(join(folder, "empty"), join(folder, "link"));
    const { kept, dropped } = readNodeFiles(folder)!;
    assertEquals(
      [[...kept].map(([name, bytes]) => `${name} ${bytes}`), dropped],
      [["empty ", "sub/.small ab"], 1],
    );
  },
);

test("a run's folder is the nodes' temporary one, and their logs don't show its random name", () => {
  const folder = createRunFolder();
  const { cwd, env } = nodeWorkplaceIn(folder);
  assertEquals(
    [existsSync(cwd), env],
    [true, {
      TMPDIR: cwd,
      TMP: cwd,
      TEMP: cwd,
    }],
  );
  const log = Buffer.from(`_é ${basename(folder)} ${basename(folder)}`)
    .subarray(1);
  assertEquals(
    `${maskFolderName(log, folder)}`,
    "é gyre-run-XXXXXX gyre-run-XXXXXX",
  );
  assert(maskFolderName(log, "other") === log);
  removeRunFolder(folder);
  assertEquals(existsSync(folder), false);
});

posixTest("a run's folder that can't be created is blamed on TMPDIR", () => {
  const missing = join(folderWith(), "missing");
  using _ = replaced(Deno.env, { get: () => missing });
  assertThrows(createRunFolder, MachineError, "Set TMPDIR");
});
