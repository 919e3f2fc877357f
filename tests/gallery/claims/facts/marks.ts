/** Facts about marked messages: their roles, their owners, and the labels that any of them may have. */
import type { Role } from "../../../../lib/testing/causes/pointers.ts";
import { hasClient } from "../../stored_run.ts";
import { type Fact, type Facts, labels } from "../fact.ts";
import {
  arrival,
  asked,
  carries,
  hasArrived,
  isBetweenNodes,
  isClient,
  isLost,
  isStore,
  isUnanswered,
  marked,
  missingValue,
  operation,
  rejectedLines,
} from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { json } from "../texts.ts";
import { COPY } from "./proofs.ts";
import { lostAmount, lostInputs } from "./values.ts";

function role(
  fact: string,
  isTrue: (message: Message, run: Run) => unknown,
): Fact {
  return { fact, checks: [labels("", isTrue)] };
}

function precedesMarkedReply({ m, dest }: Message, run: Run): boolean {
  return marked(run).some((one) => one.src === dest && one.m > m);
}

/** The fact of the roles that only choose a message for the timeline. */
const SHOWN: Fact = {
  ...role(
    "A node sent or got it, and the timeline has it, if there is one.",
    ({ m, src, dest }, { nodes, story: { arrows } }) =>
      (nodes.includes(src) || nodes.includes(dest)) &&
      (arrows.length === 0 || arrows.some((arrow) => arrow.m === m)),
  ),
  except: "that it helps the reader",
};

/** Whether an operation was the only open request of a call's node, and no idle node has sent that type. */
function isCertain(call: Message, owner: Message, run: Run): boolean {
  const open = new Map(run.nodes.map((node) => [node, new Set<Message>()]));
  for (const message of run.messages) {
    const { src, dest, body, request } = message;
    const own = open.get(src);
    if (request) {
      own?.delete(request);
      continue;
    }
    if (own && body.type === call.body.type && !hasClient(message)) {
      if (own.size === 0) return false;
      if (message === call && (own.size > 1 || !own.has(owner))) return false;
    }
    if (body.msg_id && hasArrived(message)) open.get(dest)?.add(message);
  }
  return !call.request && !hasClient(call) && call.src === owner.dest;
}

export function belongsTo(message: Message, op: string, run: Run): boolean {
  const owner = operation(run, op);
  return owner !== undefined &&
    (message === owner || message.request === owner ||
      isCertain(message, owner, run));
}

export const ROLES: Readonly<Record<`role:${Role}`, Fact>> = {
  "role:lost": role(
    "It had the missing value, and was lost.",
    (one, run) => isLost(one) && carries(one, missingValue(run)),
  ),
  "role:carrier": role(
    "It had the missing value, and arrived.",
    (one, run) => hasArrived(one) && carries(one, missingValue(run)),
  ),
  "role:copy": COPY,
  "role:receipt": role(
    "A node sent it in answer to an input that had arrived.",
    (one, run) => run.nodes.includes(one.src) && arrival(one.request) <= one.t,
  ),
  "role:reply": role(
    "It is a node's reply, possibly with a wrong id or address.",
    (one) => !isStore(one.src) && (isClient(one.dest) || one.body.in_reply_to),
  ),
  "role:write": role(
    "It asks a store to change a key.",
    ({ dest, body }) =>
      isStore(dest) && ["write", "cas"].includes(`${body.type}`),
  ),
  "role:read": role(
    "It asks a store for a key.",
    ({ dest, body }) => isStore(dest) && body.type === "read",
  ),
  "role:call": role(
    "A node sent it to a peer or a service.",
    (one, run) => run.nodes.includes(one.src) && !isClient(one.dest),
  ),
  "role:input": role(
    "It came from a peer before a marked message of its receiver.",
    (one, run) =>
      isBetweenNodes(one) && hasArrived(one) && precedesMarkedReply(one, run),
  ),
  "role:missed": role(
    "It was lost, and either no copy arrived in time, or a counter lacks the lost amounts.",
    (one, run) =>
      isLost(one) &&
      (lostInputs(run, one.dest, `${one.body.type}`).includes(one) ||
        lostAmount(run, one.dest, `${one.body.type}`)),
  ),
  "role:access": role(
    "It is the call to a store that the cause names.",
    ({ src, dest, body }, { story }) =>
      story.notes.some(({ text }) =>
        text.includes(src) && text.includes(`key ${json(body.key)} of ${dest}`)
      ),
  ),
  "role:breach": role(
    "It is a message between nodes with a term, and the cause names one of its ends.",
    (one, { story }) =>
      isBetweenNodes(one) && one.plain.term !== undefined &&
      story.notes.some(({ text }) =>
        text.includes(one.src) || text.includes(one.dest)
      ),
  ),
  "role:repeated": role(
    "It has no client at either end, and its type occurs several times.",
    (one, run) =>
      !hasClient(one) &&
      run.messages.some((other) =>
        other !== one && other.body.type === one.body.type
      ),
  ),
  "role:last": role(
    "Its node sent it while a request waited in vain.",
    (one, run) =>
      asked(run, one.src).some((request) =>
        request.m < one.m && isUnanswered(request) &&
        one.m < (request.reply?.m ?? Infinity)
      ),
  ),
  "role:kept": role(
    "It is an RPC that precedes a marked count of callbacks.",
    (rpc, run) =>
      !hasClient(rpc) && rpc.body.msg_id !== undefined &&
      marked(run).some(({ m, body }) =>
        m > rpc.m && Number(body.count ?? body.pending) > 0
      ),
  ),
  "role:slow": {
    ...role(
      "It is the longest step on the route of the slowest value.",
      (step, run) => {
        const { hops = [], value, startMs = 0 } =
          run.results.traffic?.slowest ?? {};
        const times = [
          startMs,
          ...hops.map(({ m }) => arrival(run.messages[m])),
        ];
        const durations = hops.map((_, i) => times[i + 1]! - times[i]!);
        const own = durations[hops.findIndex(({ m }) => m === step.m)] ?? NaN;
        return carries(step, json(value)) && own > Math.max(...durations) - 1;
      },
    ),
    except: "that no other value was slower",
  },
  "role:rejected": role(
    "Its sender printed a line that was rejected.",
    ({ src }, run) => rejectedLines(run, src).length > 0,
  ),
  "role:evidence": SHOWN,
  "role:context": SHOWN,
};

export const LABELS = {
  "lost": {
    fact: "The network dropped this message.",
    checks: [labels("lost", isLost)],
  },
  "operation": {
    fact: "This message answers that operation.",
    checks: [
      labels("operation {op}", ({ request }, _, { op }) => request?.op === +op),
    ],
  },
  "node-call": {
    fact: "Several clients were waiting for the node when it sent this call.",
    checks: [
      labels(
        "may serve another request",
        (call, run) =>
          !hasClient(call) &&
          asked(run, call.src).filter(({ t, reply }) =>
            t <= call.t && call.t <= arrival(reply)
          ).length > 1,
      ),
    ],
  },
  "similar": {
    fact:
      "At least so many other messages have the same type, source line and fate, and share an end with this one.",
    except: "the exact number",
    checks: [labels("and {count} more like it", (message, run, { count }) => {
      const lineOf = ({ stack = -1 }: Message) => {
        const { file, line } = run.stacks[stack]?.[0] ?? {};
        return `${file}:${line}`;
      };
      const alike = run.messages.filter((one) =>
        one.body.type === message.body.type &&
        lineOf(one) === lineOf(message) &&
        (isLost(message)
          ? isLost(one) && one.dest === message.dest
          : one.src === message.src)
      );
      return alike.length > +count;
    })],
  },
} satisfies Facts;

/** The claims that a mark or an arrow makes without words. */
export const ARROWS = {
  "arrow": {
    fact:
      "An arrow has the ends, type, times and fate of its message, and the operation of its mark.",
    checks: [labels("", (message, { story, marks }) => {
      const arrow = story.arrows.find(({ m }) => m === message.m);
      const isNear = (a: number, b = Infinity) =>
        a === b || Math.abs(a - b) < 0.002;
      return arrow?.src === message.src && arrow.dest === message.dest &&
        `${message.body.type ?? "(no type)"}`.startsWith(arrow.type) &&
        isNear(message.t, arrow.atMs) &&
        isNear(arrival(message), arrow.arrivedMs) &&
        arrow.isLost === isLost(message) &&
        arrow.operation === marks.find(({ m }) => m === message.m)?.operation;
    })],
  },
  "owner": {
    fact:
      "The message is that operation's request or reply, or a call that can serve no other request.",
    checks: [
      labels(
        "operation {op}",
        (message, run, { op }) => belongsTo(message, op, run),
      ),
    ],
  },
  "blame": {
    fact:
      "A blamed arrow has a label that names a defect, or is the only reply that was found wrong.",
    checks: [labels("", (message, { story }) => {
      const kinds =
        story.arrows.find(({ m }) => m === message.m)?.labels.map(({ kind }) =>
          kind
        ) ?? [];
      if (
        kinds.some((kind) =>
          !["operation", "node-call", "similar"].includes(kind)
        )
      ) {
        return true;
      }
      const suspects = story.problems.contrast?.found ??
        story.arrows.filter((arrow) =>
          arrow.labels.some(({ kind }) => kind === "operation")
        );
      return kinds.includes("operation") && suspects.length === 1 &&
        suspects[0]?.operation === message.request?.op;
    })],
  },
} satisfies Facts;
