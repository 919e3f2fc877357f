/** Makes a user's module ready for the workers. */
import { moduleUrl } from "../../../util/installation.ts";
import { errorMessage } from "../../../util/describe_error.ts";
import { WorkerError } from "../watched_worker.ts";
import type { Workers } from "../workers.ts";
import { toModuleUrl } from "./load.ts";
import type { Choices } from "./plan.ts";
import type { Task } from "./tasks.ts";

/**
 * Checks that the user's module loads, and returns the choices with the URL
 * from which the workers can load it.
 *
 * @param cleanUps The list to which a function that removes temporary files is
 * added.
 * @throws {Error} The module can't be loaded. The message starts with its name.
 */
export async function prepareNode(
  given: Choices,
  workers: Workers<Task>,
  cleanUps: (() => void)[],
): Promise<Choices> {
  const { node } = given;
  if (node === undefined) return given;
  try {
    const choices = {
      ...given,
      nodeUrl: await translateIfNeeded(node, cleanUps),
    };
    await workers.use((worker) => worker.ask({ task: "load", choices }));
    return choices;
  } catch (error) {
    throw new Error(describeLoadError(node, error));
  }
}

function describeLoadError(node: string, error: unknown): string {
  const message = errorMessage(error);
  const kind = error instanceof WorkerError ? error.kind : "error";
  if (kind === "forbidden") return `${node} ${message}`; // such as "reads stdin"
  if (kind === "stalled") {
    return `${node}: while it was being loaded, ${message}`;
  }
  return `${node}: ${message}`;
}

/**
 * Returns a URL from which this runtime can load the module. Deno loads
 * TypeScript itself. Node.js and the compiled binary need a translated copy.
 */
async function translateIfNeeded(
  node: string,
  cleanUps: (() => void)[],
): Promise<string> {
  const url = toModuleUrl(node);
  const { Deno: deno } = globalThis as {
    Deno?: { build: { standalone: boolean } };
  };
  const loadsTypeScript = deno?.build.standalone === false;
  if (loadsTypeScript) return url;
  // The specifier is computed, or Deno would download the package that strips
  // types although it never needs it.
  const { Translation }: typeof import("./translate.ts") = await import(
    moduleUrl("tools/search/nodes/translate")
  );
  const translation = new Translation();
  cleanUps.push(() => translation.remove());
  return translation.translate(url);
}
