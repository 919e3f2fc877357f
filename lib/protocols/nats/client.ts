/** Loads the NATS client library lazily, because it is an optional dependency. */
import { createRequire } from "node:module";
import process from "node:process";
import { patchTls } from "./tls.ts";

const INSTALL_COMMAND = "npm install @nats-io/transport-node@3.5.0";

/** The exports of the NATS client library. */
export type NatsLibrary = typeof import("@nats-io/transport-node");

/**
 * Imports the client library, and patches its TLS handling.
 *
 * @throws {Error} The package is not installed, or is too old.
 */
export async function importNatsLibrary(): Promise<NatsLibrary> {
  const library = await loadPackage();
  // npm doesn't check the version in a project that links to a clone.
  if (typeof library.getTransportFactory !== "function") {
    throw new Error(`the NATS client is too old: run ${INSTALL_COMMAND}`);
  }
  return {
    ...library,
    connect(options) {
      // The package doesn't export its transport class. `connect` registers a
      // factory for it at once, and reads from the socket only in a later turn.
      const connecting = library.connect(options);
      const transport = library.getTransportFactory()?.factory?.();
      if (transport) patchTls(Object.getPrototypeOf(transport));
      return connecting;
    },
  };
}

/**
 * Imports the package. If it is not installed next to Gyre, falls back to the
 * running program's project.
 */
async function loadPackage(): Promise<NatsLibrary> {
  try {
    // Bundlers need a literal specifier.
    const module: NatsLibrary & { default?: NatsLibrary } = await import(
      "@nats-io/transport-node"
    );
    return module.default ?? module; // bundled CommonJS has only a default export
  } catch (error) {
    if (!isModuleNotFound(error)) throw error;
  }
  try {
    return requireFromProject("@nats-io/transport-node");
  } catch (error) {
    if (!isModuleNotFound(error)) throw error;
    throw new Error(
      `the NATS client is missing: run ${INSTALL_COMMAND}`,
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
