/** `gyre ask`: sends a request to a node of `gyre up`. */
import { ask, readRequest, showReply } from "../../tools/up/ask.ts";
import { checkToken } from "../../protocols/nats/subjects.ts";
import {
  type CommandLine,
  runCommand,
  UsageError,
} from "../../util/command_line.ts";
import {
  CLUSTER_FLAGS,
  ENVIRONMENT,
  withCluster,
} from "../shared/cluster_flags.ts";

export const ASK: CommandLine<typeof CLUSTER_FLAGS> = {
  name: "gyre ask",
  does: "sends a request to a node of gyre up",
  usage: ["NODE TYPE FIELD=VALUE … [options]"],
  flags: CLUSTER_FLAGS,
  examples: {
    "write through one node": "n1 write key=x value=1",
    "read through another node": "n2 read key=x",
  },
  groups: {
    "Connection": Object.keys(CLUSTER_FLAGS),
  },
  positionals: true,
  notes: [
    ENVIRONMENT,
    "Exit code: 0 a reply, 1 an error or no reply, 2 wrong arguments.",
  ],
};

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
      const reply = await ask(connection, subjects, node, body);
      console.log(showReply(reply));
      return reply.type !== "error";
    });
  });
}
