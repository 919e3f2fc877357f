/** Builds Go programs for tests. */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

/** Runs `go build` with some arguments in a folder, which is relative to this file. */
export async function withGoBuild(
  [source, ...args]: string[],
  use: (bin: string) => unknown,
) {
  const folder = Deno.makeTempDirSync();
  try {
    execFileSync("go", ["build", "-o", `${folder}/program`, ...args], {
      cwd: fileURLToPath(new URL(source!, import.meta.url)),
    });
    await use(`${folder}/program`);
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}
