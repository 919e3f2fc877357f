/** Adds the probe to a program, whose files stay as they are. */
import {
  existsSync,
  mkdtempSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { EMBEDDED } from "../../util/embedded.ts";
import type { Source } from "../runtime.ts";
import { workFolder } from "../shared/cache.ts";
import { runTool } from "../shared/toolchain.ts";

const ALLOCATOR = EMBEDDED["rust/allocator.rs"];
const PROBE = EMBEDDED["rust/probe.rs"];
/** Only Windows cares about the extension of a shared library. */
const LIBRARY = "probe.dll";
const CRATE = "libgyre_std.rlib";

/**
 * Returns the flags of `rustc` that add the probe. It builds the probe once for each compiler.
 *
 * @throws {BuildFailure}
 */
export async function probeFlags(source: Source): Promise<string[]> {
  const version = await runTool(source, ["rustc", "-vV"]);
  const cache = workFolder("cargo", version + ALLOCATOR + PROBE);
  const built = join(cache, "built");
  if (!existsSync(built)) {
    const draft = mkdtempSync(join(cache, "draft-"));
    const compile = (
      name: string,
      text: string,
      type: string,
      output: string,
    ) => {
      const file = join(draft, `${name}.rs`);
      writeFileSync(file, text);
      return runTool(
        source,
        [
          "rustc",
          "-O",
          "--edition=2021",
          `--crate-type=${type}`,
          "-o",
          join(draft, output),
          file,
        ],
        { GYRE_LIBRARY: join(built, LIBRARY) },
      );
    };
    try {
      await compile("gyre_std", ALLOCATOR, "rlib", CRATE);
      await compile("gyre_probe", PROBE, "cdylib", LIBRARY);
      renameSync(draft, built);
    } catch (error) {
      // Another command may have been faster.
      if (!existsSync(built)) throw error;
    } finally {
      rmSync(draft, { recursive: true, force: true });
    }
  }
  return ["--extern", `std=${join(built, CRATE)}`];
}
