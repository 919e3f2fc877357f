/**
 * Variables for a Go command that may compile the standard library. With an empty
 * cache, that takes a minute, and the compiler's garbage collector a third of it.
 * They don't change what Go builds, so later commands find the library in the cache.
 */
export const QUICK_COMPILER: Readonly<Record<string, string>> = {
  GOGC: "off",
  GOMEMLIMIT: "1GiB",
};
