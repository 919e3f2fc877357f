/** Downloads Koffi, the library with which Node.js calls Windows. */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { join } from "node:path";

const ADDON = "@koromix/koffi-win32-x64";
const VERSION = "3.5.1";

/** Returns the addon for Windows, and its licence. Deno installs it on any system, unlike npm. */
export async function fetchKoffi(): Promise<
  { addon: Buffer; licence: string }
> {
  const project = Deno.makeTempDirSync({ prefix: "gyre-koffi-" });
  try {
    // Only the main package has the licence.
    const dependencies = { [ADDON]: VERSION, koffi: VERSION };
    Deno.writeTextFileSync(
      join(project, "package.json"),
      JSON.stringify({ dependencies }),
    );
    const { success, stderr } = await new Deno.Command(Deno.execPath(), {
      args: [
        "install",
        "--os=win32",
        "--arch=x64",
        "--node-modules-linker=hoisted",
      ],
      cwd: project,
      env: { NO_COLOR: "1" },
      stdin: "null",
    }).output();
    if (!success) throw new Error(Buffer.from(stderr).toString().trim());
    const read = (path: string) =>
      readFileSync(join(project, "node_modules", path));
    return {
      addon: read(`${ADDON}/win32_x64/koffi.node`),
      licence: `Koffi ${VERSION} by Niels Martignène: https://koffi.dev/\n\n${
        read("koffi/LICENSE.txt")
      }`,
    };
  } finally {
    Deno.removeSync(project, { recursive: true });
  }
}
