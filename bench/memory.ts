/** Measures the memory of this process. Needs `--v8-flags=--expose-gc`. */

const { gc } = globalThis as unknown as { gc: () => void };

/** Bytes in use after garbage collection, including typed arrays. */
export function bytesInUse(): number {
  gc();
  gc();
  const { heapUsed, external } = Deno.memoryUsage();
  return heapUsed + external;
}
