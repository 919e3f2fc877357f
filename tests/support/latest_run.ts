/** Finds a stored run without the link `store/latest`, which not every file system can have. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";

/** Returns the folder of the latest run below `parent`. If there is none, that folder doesn't exist. */
export function latestRun(parent: string): string {
  const store = join(parent, "store");
  const names = (folder: string) =>
    existsSync(folder)
      ? readdirSync(folder).filter((name) =>
        !/^(latest$|current$|\.)/.test(name)
      )
      : [];
  const runs = names(store).flatMap((workload) =>
    names(join(store, workload)).map((time) => [time, workload] as const)
  );
  const [time, workload] = runs.sort().at(-1) ?? ["none", "none"];
  return join(store, workload, time);
}
