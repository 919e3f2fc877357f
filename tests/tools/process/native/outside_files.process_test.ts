/** The files that an earlier run has left outside the run's folder. */
import { assertEquals } from "@std/assert";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { OPEN } from "../../../../lib/tools/process/native/linux.ts";
import { OutsideFiles } from "../../../../lib/tools/process/native/outside_files.ts";
import { test } from "../../../support/permissions.ts";

const { RDONLY, WRONLY, RDWR, TRUNC, EXCL } = OPEN;
const UUID = "1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed";
const PROCESS_ID = 5_000_001;

/** Whether a file counts as a leftover, after a node has opened it with each of these flags. */
function isLeftover(
  openings: number[],
  { name = "data", text = "old", startMs = Infinity, isInside = false } = {},
): boolean {
  const folder = Deno.makeTempDirSync();
  try {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    const files = new OutsideFiles(isInside ? folder : "/other", startMs);
    for (const flags of openings) {
      files.noteOpening({ path, flags, processId: PROCESS_ID });
    }
    return files.findLeftover() === path;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test("leftovers: an old file counts if the nodes write it, and can read its old contents", () => {
  const seeOldData = [[WRONLY, RDONLY], [RDONLY, WRONLY | TRUNC]];
  const doNot = [[RDONLY], [WRONLY], [RDWR], [WRONLY | TRUNC, WRONLY, RDONLY]];
  assertEquals(seeOldData.filter((flags) => !isLeftover(flags)), []);
  assertEquals(doNot.filter((flags) => isLeftover(flags)), []);
});

test("leftovers: an empty file, a new file and one in the run's folder don't count", () => {
  for (const file of [{ text: "" }, { startMs: 0 }, { isInside: true }]) {
    assertEquals(isLeftover([WRONLY, RDONLY], file), false);
  }
});

test("leftovers: one call suffices if the name has a UUID or the process id, unless it only writes", () => {
  for (const name of [UUID, UUID.replaceAll("-", ""), `db-${PROCESS_ID}`]) {
    assertEquals(
      [
        isLeftover([RDWR], { name }),
        isLeftover([WRONLY | EXCL], { name, text: "" }),
        isLeftover([RDONLY], { name }),
        isLeftover([WRONLY], { name }),
      ],
      [true, true, true, false],
    );
  }
});

test("leftovers: a program may read its source from a folder with a UUID", () => {
  assertEquals(isLeftover([RDONLY], { name: `${UUID}/node.py` }), false);
});

test("leftovers: a file that the run creates is none", () => {
  const files = new OutsideFiles("/other", Infinity);
  const path = `/no such folder/${UUID}`;
  files.noteOpening({ path, flags: RDWR, processId: PROCESS_ID });
  assertEquals(files.findLeftover(), undefined);
});
