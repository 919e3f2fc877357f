/**
 * Locates Gyre's own files: `.ts` in a checkout, `.js` in the npm package and
 * in the binary.
 */

const OWN_URL = import.meta.url;
const LIB_END = OWN_URL.lastIndexOf("/lib/") + "/lib/".length;

/**
 * The URL of the `lib/` directory. Bundling for the binary moves this code
 * elsewhere within `lib/`, so a fixed relative path wouldn't work.
 */
export const LIB_URL: string = OWN_URL.slice(0, LIB_END);

/** Whether Gyre runs from its TypeScript sources. */
export const IS_SOURCE: boolean = OWN_URL.endsWith(".ts");

/** Whether Gyre runs from its npm package. */
export const IS_PACKAGE: boolean = LIB_URL.endsWith("/dist/npm/lib/");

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
