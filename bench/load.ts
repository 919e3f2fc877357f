/** Other processes that keep the processors busy. */

/** The processes end after so many seconds even if the benchmark fails. */
const LOAD_S = 120;

/**
 * Starts processes that use all the CPU time they get.
 *
 * @returns Ends them.
 */
export function load(count: number): () => void {
  const hogs = Array.from(
    { length: count },
    () =>
      new Deno.Command("timeout", {
        args: [String(LOAD_S), "sh", "-c", "while :; do :; done"],
      }).spawn(),
  );
  return () => {
    for (const hog of hogs) {
      try {
        hog.kill();
      } catch { /* it has already ended */ }
    }
  };
}
