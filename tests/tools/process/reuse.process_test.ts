/** The things that the runs of a search share: the path of their folder, and the analysis of their program. */
import { assert, assertEquals } from "@std/assert";
import { realpathSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  analyse,
  executableOf,
  useAnalysis,
} from "../../../lib/tools/process/native/executable.ts";
import {
  createRunFolder,
  removeRunFolder,
} from "../../../lib/tools/process/run_folder.ts";
import { folderWith } from "../../support/languages/fakes.ts";
import { posixTest } from "../../support/languages/fakes.ts";
import { Kernel, PID } from "../../support/process/fake_kernel.ts";

posixTest(
  "a run's folder gets an earlier path only if that is free, and stays private",
  () => {
    const first = createRunFolder();
    const other = createRunFolder(first);
    removeRunFolder(first);
    const again = createRunFolder(first);
    const mode = statSync(again).mode & 0o777;
    [other, again].forEach(removeRunFolder);
    assert(other !== first);
    assertEquals([again, mode], [first, 0o700]);
  },
);

posixTest(
  "a worker uses another thread's analysis only for the very same file",
  () => {
    const path = join(realpathSync(folderWith()), "program");
    writeFileSync(path, "GHC RTS");
    const { file, facts } = analyse(path)!;
    useAnalysis({ file, facts: { ...facts, entry: 7 } });
    using kernel = new Kernel();
    const factsWithInode = (inode: bigint) => {
      kernel.proc[`${PID}/maps`] =
        `1000-2000 r-xp 00001000 08:01 ${inode}   ${path}\n`;
      kernel.proc[`${PID}/exe`] = "";
      const { entry, runtime } = executableOf(PID);
      return [entry, runtime?.name];
    };
    const { ino } = statSync(path, { bigint: true });
    assertEquals(factsWithInode(ino), [7, "Haskell"]);
    assertEquals(factsWithInode(ino + 1n), [0, undefined]);
    assertEquals(analyse(`${path}.missing`), undefined);
  },
);
