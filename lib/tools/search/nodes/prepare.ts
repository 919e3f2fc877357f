/** Makes a user's module ready for the workers. */
import { errorMessage } from "../../../util/describe_error.ts";
import { toLoadableUrl } from "../../modules/loadable_url.ts";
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
      nodeUrl: await toLoadableUrl(
        toModuleUrl(node),
        (remove) => cleanUps.push(remove),
      ),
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
