/** The packages with which Node.js runs TypeScript. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { isFile } from "../shared/folders.ts";
import { installed, type Project } from "./project.ts";

/** Each returns the arguments of Node.js before the script, if the project has installed it. */
export const RUNNERS: Readonly<
  Record<string, (project: Project) => string[] | undefined>
> = {
  // The command tsx opens a socket, which virtual time refuses, so only its loader is used.
  "tsx"(project) {
    const loader = installed(project, "tsx/dist/loader.mjs");
    if (loader === undefined) return undefined;
    // tsx looks for this file in the working directory, but a node starts elsewhere.
    const config = join(project.folder, "tsconfig.json");
    const setUp = `process.env.TSX_TSCONFIG_PATH ??= ${JSON.stringify(config)}`;
    return [
      ...isFile(config)
        ? ["--import", `data:text/javascript,${encodeURIComponent(setUp)}`]
        : [],
      ...["--import", pathToFileURL(loader).href],
    ];
  },
  "ts-node"(project) {
    const command = installed(project, "ts-node/dist/bin.js");
    return command === undefined ? undefined : [command, "--transpile-only"];
  },
};
