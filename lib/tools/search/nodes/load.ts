/** Loads a user's module for `--node`. */
import { importUserModule } from "../../modules/loadable_url.ts";
import { pathToFileURL } from "node:url";
import type { SimulationOptions } from "../../../testing/sim/mod.ts";

/** Matches the scheme of a URL. A single letter would be a drive on Windows. */
const SCHEME = /^[a-z]{2,}:/;

/** The exports of a node's module. */
export interface NodeModule {
  setUp: SimulationOptions["setUp"];
  /** A workload or its name. `--workload` takes precedence. */
  workload: string | SimulationOptions["workload"];
  /** The nodes that may crash: see {@linkcode SimulationOptions.crashes}. */
  crashes: SimulationOptions["crashes"];
}

/** Returns the URL for the value of `--node`, which is a path or a URL. */
export function toModuleUrl(node: string): string {
  return SCHEME.test(node) ? node : pathToFileURL(node).href;
}

/**
 * Loads a module that exports a set-up function for nodes, as `setUp` or as the
 * default export.
 *
 * @throws {Error} The module can't be loaded, or has no such function.
 */
export async function load(url: string): Promise<NodeModule> {
  const module = await importUserModule(url) as Partial<NodeModule> & {
    default?: NodeModule["setUp"];
  };
  const setUp = module.setUp ?? module.default;
  const { workload, crashes } = module;
  if (typeof setUp === "function") return { setUp, workload, crashes };
  throw new Error(
    "it must export a function 'setUp', such as export function setUp(node) { node.on(…) }",
  );
}
