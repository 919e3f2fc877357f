/** The workload `echo`. */
import { checkEcho } from "../../checkers/echo.ts";
import type { EchoProtocol } from "../../../core/node/protocols.ts";
import type { RepliesOf } from "../reply_schema.ts";
import type { Workload } from "../workload.ts";
import { countAcknowledged, hadNoEffect } from "../built_in.ts";

/** The number of different texts that a test sends. */
const TEXT_COUNT = 128;

const REPLIES: RepliesOf<EchoProtocol> = { echo: { echo: "any" } };

/** The workload `echo`: each reply must repeat the text of its request. */
export const echoWorkload: Workload = {
  generate: (_, index) => ({ f: "echo", value: `please echo ${index}` }),
  request: ({ value }) => ({ type: "echo", echo: value }),
  replies: REPLIES,
  result: (_, reply) => reply["echo"],
  probe: (node) => [{ f: "echo", value: `still there, ${node}?` }],
  check: (history) => checkEcho(history, "echo", { refusable: false }),
};

/** Creates the `echo` workload for `gyre test`. */
export function echoTest(): Workload {
  return {
    ...echoWorkload,
    generate: (random) => ({
      f: "echo",
      value: `Please echo ${random.int(TEXT_COUNT)}`,
    }),
    isClientReusedAfter: hadNoEffect,
    leakLoad: {
      createUpdate: (index) => ({ f: "echo", value: `Please echo ${index}` }),
      repeated: [{ f: "echo", value: "Please echo 0" }],
    },
    picksClientsAtRandom: true,
    // The checker tolerates "malformed request" errors, because a simulation may
    // corrupt requests. `gyre test` never corrupts a request, so strip the error
    // codes to disable that exception.
    check: (history) =>
      echoWorkload.check(history.map(({ code: _, ...entry }) => entry)),
    checkCost: 0.2, // the transaction checker costs 1
    summary(history) {
      const count = countAcknowledged(history);
      return count === 1
        ? "the reply is correct"
        : `all ${count} replies are correct`;
    },
  };
}
