// deno-lint-ignore-file no-import-prefix -- the package doesn't export its transport class
/** Loads the NATS client library lazily, because it is an optional dependency. */
import { createRequire } from "node:module";
import process from "node:process";
import { patchTls, type Transport } from "./tls.ts";

/** The exports of the NATS client library. */
export type NatsLibrary = typeof import("@nats-io/transport-node");

/**
 * Imports the client library, and patches its TLS handling. In a compiled binary,
 * also defines a global `require`.
 *
 * @throws {Error} The package is not installed.
 */
export async function importNatsLibrary(): Promise<NatsLibrary> {
  const global = globalThis as { Deno?: { build: { standalone?: boolean } } };
  // The library is CommonJS and needs `require`, which a binary's minified bundle
  // lacks.
  if (global.Deno?.build.standalone && !("require" in global)) {
    Object.assign(global, { require: createRequire(import.meta.url) });
  }
  const [library, { NodeTransport }] = await Promise.all([
    loadModule("@nats-io/transport-node", import("@nats-io/transport-node")),
    loadModule(
      "@nats-io/transport-node/lib/node_transport.js",
      import("npm:@nats-io/transport-node@3.5.0/lib/node_transport.js"),
    ),
  ]);
  // The patches use members that the package's types declare differently.
  patchTls(NodeTransport.prototype as unknown as Transport);
  return library;
}

/** A module whose exports `T` may be wrapped in its default export. */
type ImportedModule<T> = T & { default?: T };

/**
 * Awaits a module's import. If the module is not installed next to Gyre, falls
 * back to the running program's project.
 *
 * @param name The specifier for the fallback.
 * @param loading The import. The caller starts it, because bundlers need a
 * literal specifier.
 */
async function loadModule<T>(
  name: string,
  loading: Promise<ImportedModule<T>>,
): Promise<T> {
  try {
    const module = await loading;
    return module.default ?? module; // bundled CommonJS has only a default export
  } catch (error) {
    if (!isModuleNotFound(error)) throw error;
  }
  try {
    return requireFromProject(name);
  } catch (error) {
    if (!isModuleNotFound(error)) throw error;
    throw new Error(
      "the NATS client is missing: run npm install @nats-io/transport-node@3.5.0",
    );
  }
}

function isModuleNotFound(error: unknown): boolean {
  const { code } = error as { code?: string };
  return code === "ERR_MODULE_NOT_FOUND" || code === "MODULE_NOT_FOUND";
}

/**
 * Loads a package from the running program's project. `npm install ../gyre`
 * creates a symlink, so Node.js resolves Gyre's imports from the checkout instead
 * of the project.
 */
function requireFromProject<T>(name: string): T {
  const require = createRequire(import.meta.url);
  const [, scriptPath = ""] = process.argv;
  return require(require.resolve(name, { paths: [scriptPath, process.cwd()] }));
}
