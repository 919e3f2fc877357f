// deno-lint-ignore-file no-import-prefix -- the transport's class is no export of the package
/** Loads the NATS client only when it is needed: it is an optional package. */
import { createRequire } from "node:module";
import process from "node:process";
import { correctTls, type Transport } from "./tls.ts";

/** The NATS client. */
export type Client = typeof import("@nats-io/transport-node");

/**
 * Loads the client.
 *
 * @throws {Error} It is not installed.
 */
export async function importClient(): Promise<Client> {
  const global = globalThis as { Deno?: { build: { standalone?: boolean } } };
  // In the minified bundle of a binary, the client's CommonJS finds no `require`.
  if (global.Deno?.build.standalone && !("require" in global)) {
    Object.assign(global, { require: createRequire(import.meta.url) });
  }
  const [client, { NodeTransport }] = await Promise.all([
    loadModule("@nats-io/transport-node", import("@nats-io/transport-node")),
    loadModule(
      "@nats-io/transport-node/lib/node_transport.js",
      import("npm:@nats-io/transport-node@3.4.0/lib/node_transport.js"),
    ),
  ]);
  // The corrections use members that the package's types don't declare in this form.
  correctTls(NodeTransport.prototype as unknown as Transport);
  return client;
}

/** Awaits the import of a module. If Gyre's folder lacks it, it may be in the program's project. */
async function loadModule<T>(
  name: string,
  loading: Promise<T & { default?: T }>,
): Promise<T> {
  try {
    const module = await loading;
    return module.default ?? module; // in a bundle, CommonJS has only the default
  } catch (error) {
    if (!isMissing(error)) throw error;
  }
  try {
    return requireFromProject(name);
  } catch (error) {
    if (!isMissing(error)) throw error;
    throw new Error(
      "the NATS client is missing: run npm install @nats-io/transport-node@3.4.0",
    );
  }
}

function isMissing(error: unknown): boolean {
  const { code } = error as { code?: string };
  return code === "ERR_MODULE_NOT_FOUND" || code === "MODULE_NOT_FOUND";
}

/**
 * Loads a package of the running program's project. `npm install ../gyre` links to
 * the checkout, and Node.js looks for packages there, not in the project.
 */
function requireFromProject<T>(name: string): T {
  const require = createRequire(import.meta.url);
  const [, program = ""] = process.argv;
  return require(require.resolve(name, { paths: [program, process.cwd()] }));
}
