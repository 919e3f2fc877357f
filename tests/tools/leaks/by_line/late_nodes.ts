/** Nodes whose RPCs get late and repeated replies. */
import { experiment, type Setting } from "../../../support/leaks/experiment.ts";
import type { Host, Program } from "../../../support/leaks/fake_machine.ts";

export const KEPT = { file: "node.go", line: 9 };

export const PASS = /^No leak: [^]*\nReplies that came late or twice caused no/;

export type Event = "reply" | "late" | "repeated" | "unknown" | "retry";

/** Calls a peer or a service for each new value, with one retry after a timeout. */
export const calling =
  (
    watch: (host: Host) => (event: Event) => unknown,
    service?: string,
  ): Program =>
  (host) => {
    const on = watch(host);
    /** What the next reply to each RPC would be. */
    const next = new Map<number, Event>();
    const call = (isRetry: boolean) => {
      const msg_id = next.size + 1;
      next.set(msg_id, "reply");
      host.send(service ?? host.peers[0]!, {
        type: "read",
        key: 1,
        msg_id,
        isRetry,
      });
      host.after(isRetry ? 10 : 100, () => {
        if (next.get(msg_id) !== "reply" || isRetry) return;
        next.set(msg_id, "late");
        call(true);
      });
    };
    return ({ type, msg_id, in_reply_to, isRetry }, src) => {
      if (in_reply_to) {
        on(next.get(in_reply_to) ?? "unknown");
        return next.has(in_reply_to) && next.set(in_reply_to, "repeated");
      }
      if (isRetry) on("retry");
      if (type === "broadcast") call(false);
      host.send(src, { type: `${type}_ok`, in_reply_to: msg_id });
    };
  };

export const keeping =
  (events: Event[], limit = Infinity) => ({ heap }: Host) => {
    const kept: (() => void)[] = [];
    return (event: Event) => {
      if (events.includes(event)) kept.push(heap.allocate(KEPT, 100));
      if (kept.length > limit) kept.shift()!();
    };
  };

export const textOf = async (program: Program, setting: Setting = {}) =>
  (await experiment(program, { tableLimit: 300, ...setting })).text;
