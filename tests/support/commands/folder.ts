/** Temporary repositories. */
import { dirname, join } from "node:path";

export const GO = "package main\n\nfunc main() {}\n";
export const PYTHON = 'if __name__ == "__main__":\n    main()\n';

/** Calls a function with a temporary folder that has some files. */
export async function inFolder(
  files: Record<string, string>,
  use: (folder: string) => unknown,
): Promise<void> {
  const folder = Deno.makeTempDirSync({ prefix: "gyre" });
  for (const [name, text] of Object.entries(files)) {
    Deno.mkdirSync(dirname(join(folder, name)), { recursive: true });
    const mode = text.startsWith("#!") ? 0o755 : 0o644;
    Deno.writeTextFileSync(join(folder, name), text, { mode });
  }
  try {
    await use(folder);
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}
