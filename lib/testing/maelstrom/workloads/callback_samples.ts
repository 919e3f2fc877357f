/**
 * The two sample cases of the callback exercise, in which a node must clean up the
 * callbacks of unanswered RPCs.
 */
import type { Body } from "../../../core/rpc/message.ts";
import { type Sample, SAMPLE_TIMEOUT_MS } from "../built_in.ts";

/**
 * Returns the sample cases. The first expects no pending callbacks on a fresh node.
 * The second expects one pending callback after the node sends an RPC.
 */
export function callbackSamples(): Sample[] {
  const initOk = formatMessage("n1", "c0", {
    type: "init_ok",
    in_reply_to: 1,
    msg_id: 0,
  });
  const payload = { type: "echo", echo: "lost" };
  return [{
    name: "sample case 1",
    input: [
      formatInit(["n1"]),
      formatMessage("c1", "n1", { type: "pending_count", msg_id: 2 }),
    ],
    expected: [
      initOk,
      formatMessage("n1", "c1", {
        type: "pending_count_ok",
        count: 0,
        in_reply_to: 2,
        msg_id: 1,
      }),
    ],
    timeoutMs: SAMPLE_TIMEOUT_MS,
  }, {
    name: "sample case 2",
    input: [
      formatInit(["n1", "n2"]),
      formatMessage("c1", "n1", {
        type: "send_fire_forget",
        msg_id: 2,
        target: "n2",
        payload,
      }),
    ],
    expected: [
      initOk,
      formatMessage("n1", "n2", { ...payload, msg_id: 1 }),
      formatMessage("n1", "c1", {
        type: "send_fire_forget_ok",
        pending: 1,
        in_reply_to: 2,
        msg_id: 2,
      }),
    ],
    timeoutMs: SAMPLE_TIMEOUT_MS,
  }];
}

function formatInit(nodeIds: readonly string[]): string {
  const body = { type: "init", msg_id: 1, node_id: "n1", node_ids: nodeIds };
  return formatMessage("c0", "n1", body);
}

function formatMessage(src: string, dest: string, body: Body): string {
  return JSON.stringify({ src, dest, body });
}
