/** `gyre ask`: sends a request to a node of `gyre up`. */
import { checkToken } from "../../protocols/nats/subjects.ts";
import { runCommand, UsageError } from "../../util/command_line.ts";
import { network, withCluster } from "../shared/cluster_flags.ts";
import { ASK } from "./flags.ts";
import { readRequest, showReply } from "./text.ts";

/** Runs `gyre ask`, and returns the exit code. */
export function main(args: readonly string[]): Promise<number> {
  return runCommand(ASK, args, ({ values, positionals, rest }) => {
    const [node, type, ...fields] = [...positionals, ...rest];
    if (node === undefined || type === undefined) {
      throw new UsageError(
        "name a node and the type of a request, such as gyre ask n1 read key=x",
      );
    }
    checkToken("the node", node);
    const body = readRequest(type, fields);
    return withCluster(ASK.name, values, async (connection, subjects) => {
      const reply = await network.ask(connection, subjects, node, body);
      console.log(showReply(reply));
      return reply.type !== "error";
    });
  });
}
