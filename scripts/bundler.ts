/** Runs `deno bundle`. */

/** The maximum number of attempts to install the bundler. */
const TRIES = 5;

/**
 * Runs `deno bundle` with `args`, and returns its stdout.
 *
 * @throws {Error} The bundler fails, for example because it can't be downloaded.
 */
export async function runBundler(
  args: readonly string[],
  cwd: URL | string = Deno.cwd(),
): Promise<string> {
  for (let tries = 1;; tries++) {
    const { success, stdout, stderr } = await new Deno.Command(
      Deno.execPath(),
      {
        args: ["bundle", "--quiet", ...args],
        cwd,
        env: { NO_COLOR: "1", RUST_BACKTRACE: "0" },
        stdin: "null",
        stdout: "piped",
        stderr: "piped",
      },
    ).output();
    if (success) return new TextDecoder().decode(stdout).trim();
    const text = new TextDecoder().decode(stderr).trim();
    // The first use installs esbuild, and several at once can disturb each other.
    if (tries === TRIES || !text.includes("failed to copy esbuild")) {
      throw new Error(text);
    }
  }
}
