/** `gyre status`: shows the nodes of `gyre up`. */
import { runCommand } from "../../util/command_line.ts";
import { network, withCluster } from "../shared/cluster_flags.ts";
import { STATUS } from "./flags.ts";
import { describeStatus } from "./words.ts";

/** Runs `gyre status`, and returns the exit code. */
export function main(args: readonly string[]): Promise<number> {
  return runCommand(
    STATUS,
    args,
    ({ values }) =>
      withCluster(STATUS.name, values, async (connection, subjects) => {
        const status = await network.fetchStatus(connection, subjects);
        const { json, cluster } = values;
        console.log(
          json ? JSON.stringify(status) : describeStatus(status, cluster),
        );
        return status.canServe;
      }),
  );
}
