/** Decides for which request a node has called a peer or a service. */
import { type Links, REACTION_MS } from "./links.ts";
import { isInternal, type TracedMessage } from "./message.ts";

export interface Calls {
  /** By call: the only open request of its node, if an unbroken chain of reactions leads from that to the call. */
  origins: Map<TracedMessage | undefined, TracedMessage>;
  /** The types that some node has sent while it had no open request. */
  backgroundTypes: Set<string>;
}

/** A request that arrives is open from its sending until its first reply. */
export function callsIn(table: Links): Calls {
  const calls: Calls = { origins: new Map(), backgroundTypes: new Set() };
  const open = new Map<string, Set<TracedMessage>>();
  for (const message of table.messages) {
    const { src, dest, body, sentMs, arrivals } = message;
    const answered = table.at(message.request);
    if (answered) open.get(src)?.delete(answered);
    else if (isInternal(message)) {
      const [request, other] = open.get(src) ?? [];
      const input = table.at(message.after);
      const origin = calls.origins.get(table.at(input?.request)) ?? input;
      const isPrompt = input && sentMs <= input.arrivedMs + REACTION_MS;
      if (!request) calls.backgroundTypes.add(body.type);
      else if (!other && origin === request && isPrompt) {
        calls.origins.set(message, request);
      }
    }
    if (arrivals > 0 && table.isRequest(message)) {
      open.set(dest, (open.get(dest) ?? new Set()).add(message));
    }
  }
  return calls;
}
