/**
 * Locates Gyre's own files: `.ts` in a checkout, `.js` in the npm package and
 * in the binary.
 */

const OWN_URL = import.meta.url;
const LIB_END = OWN_URL.lastIndexOf("/lib/") + "/lib/".length;

/**
 * The URL of the `lib/` directory. Bundling moves this code
 * elsewhere within `lib/`, so a fixed relative path wouldn't work.
 */
export const LIB_URL: string = OWN_URL.slice(0, LIB_END);

/** Whether Gyre runs from its TypeScript sources. */
export const IS_SOURCE: boolean = OWN_URL.endsWith(".ts");

/** Whether Gyre runs from the package `@gyre/cli`, and thus neither from its sources nor as a binary. */
export const IS_PACKAGE: boolean = !IS_SOURCE &&
  !(globalThis as { Deno?: { build: { standalone: boolean } } }).Deno?.build
    .standalone;

/** The name of the library's package. */
export const GYRE_PACKAGE = "@gyre/node";

/**
 * Maps each import subpath of `@gyre/node` ("" for the package itself) to its
 * module's path within `lib/`.
 */
export const EXPORTS: Readonly<Record<string, string>> = {
  "": "mod",
  "/journal": "protocols/raft/file_journal",
  "/nats": "protocols/nats/node",
  "/sim": "testing/sim/mod",
  "/stdio": "core/stdio/mod",
  "/testing": "testing/unit/mod",
};

/**
 * Returns the URL of a module in `lib/`, from a path without extension such as
 * "testing/sim/mod".
 */
export function moduleUrl(path: string): string {
  return `${LIB_URL}${path}${IS_SOURCE ? ".ts" : ".js"}`;
}

/** Returns the URL of the running Gyre's own module for a specifier such as "@gyre/node/sim". */
export function exportUrl(specifier: string): string | undefined {
  if (!specifier.startsWith(GYRE_PACKAGE)) return undefined;
  const path = EXPORTS[specifier.slice(GYRE_PACKAGE.length)];
  return path === undefined ? undefined : moduleUrl(path);
}
