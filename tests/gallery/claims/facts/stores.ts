/** Facts about a node's use of a key-value store. */
import { type Facts, labels, says } from "../fact.ts";
import {
  arrival,
  asked,
  copiesAmong,
  crashAt,
  isOk,
  isStore,
  logOf,
  marked,
  openAt,
  operations,
  sent,
  sumOf,
} from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { isAt, json, namesError, shows } from "../texts.ts";

const NO_KEY = 20;
const CONFLICT = 22;

function isWrite(call: Message): boolean {
  return isStore(call.dest) && call.body.type !== "read" && isOk(call);
}

function written({ body }: Message): unknown {
  return body.type === "cas" ? body.to : body.value;
}

/** Returns the calls for the same key that the store had answered before, in that order. */
function before(call: Message, run: Run): Message[] {
  const key = json(call.body.key);
  return run.messages.slice(0, call.reply?.m).filter(({ src }) =>
    src === call.dest
  )
    .flatMap(({ request }) => request ?? []).filter(({ body }) =>
      json(body.key) === key
    );
}

function ownReadsBefore(call: Message, run: Run): Message[] {
  return before(call, run).filter(({ src, body, reply }) =>
    src === call.src && body.type === "read" && arrival(reply) <= call.t
  );
}

/** seq-kv may accept such a cas for an old value, without undoing later writes. It may also create the key. */
function keepsValue({ body }: Message): boolean {
  return body.type === "cas" && json(body.from) === json(body.to);
}

/** Returns the last write before a call, if the call replaced its value or read another one. */
function missedBy(call: Message | undefined, run: Run): Message | undefined {
  if (!call?.reply) return undefined;
  const writes = before(call, run).filter(isWrite);
  const last = writes.findLast((write) => !keepsValue(write)) ?? writes.at(-1);
  if (call.body.type !== "read") return isWrite(call) ? last : undefined;
  return last && json(written(last)) !== json(call.reply.body.value)
    ? last
    : undefined;
}

function returned(text: string, { reply }: Message): boolean {
  return text === "no value"
    ? reply?.body.code === NO_KEY
    : shows(text, reply?.body.value);
}

type Access = Record<"node" | "store" | "key" | "time", string>;

function callsAt(run: Run, { node, store, key, time }: Access): Message[] {
  return sent(run, { src: node, dest: store }).filter((one) =>
    shows(key, one.body.key) && (isAt(time, one) || isAt(time, one.reply))
  );
}

/** Returns the writes that fit a sentence, each with the write that it replaced. */
function overwrites(
  run: Run,
  parts: Access & Record<"writer" | "latest" | "value", string>,
): { own: Message; other: Message }[] {
  const writer = parts.writer === "another of its requests"
    ? parts.node
    : parts.writer;
  return callsAt(run, parts).filter(isWrite).flatMap((own) => {
    const other = missedBy(own, run);
    const fits = other?.src === writer && shows(parts.latest, written(other)) &&
      shows(parts.value, written(own));
    return fits ? { own, other } : [];
  });
}

/** Whether a `cas` failed during an addition that was acknowledged without a later write for it. */
function isIgnored(cas: Message, run: Run): boolean {
  if (cas.body.type !== "cas" || cas.reply?.body.type !== "error") return false;
  const later = sent(run, { src: cas.src }).filter((one) =>
    one.m > cas.m && isWrite(one) && json(one.body.key) === json(cas.body.key)
  );
  return openAt(cas, run).some((add) =>
    add.body.type === "add" && isOk(add) && !later.some((write) => {
      const open = openAt(write, run);
      return open.length === 1 && open[0] === add;
    })
  );
}

/** Whether a node wrote nothing new to seq-kv between a client's request and this read. */
function isUnsynced(read: Message, run: Run): boolean {
  if (read.dest !== "seq-kv" || read.body.type !== "read") return false;
  const start = openAt(read, run).at(-1) ?? ownReadsBefore(read, run).at(-1);
  const writes = run.messages.slice(start?.m, read.m).filter((one) =>
    one.src === read.src && one.dest === read.dest && isWrite(one)
  );
  return writes.every((write) =>
    before(write, run).some((one) =>
      isWrite(one) && json(written(one)) === json(written(write))
    )
  );
}

/** For each `cas` that keeps failing: whether it rests on one old read. */
function restsOnOldRead(run: Run): boolean[] {
  const failed = sent(run, { type: "cas" }).filter(({ reply }) =>
    reply?.body.code === CONFLICT
  );
  return copiesAmong(failed).filter(({ length }) => length >= 5).map(
    (copies) => {
      const earlier = ownReadsBefore(copies[0]!, run).length;
      const later = ownReadsBefore(copies.at(-1)!, run).length - earlier;
      return earlier > 0 && later < copies.length / 2;
    },
  );
}

/** Returns the calls that got error 20 during a request which then did not succeed. */
function stoppedAtMissingKey(run: Run, type: string): Message[] {
  return sent(run, { type }).filter((call) =>
    isStore(call.dest) && call.reply?.body.code === NO_KEY &&
    (openAt(call, run).some((one) => !isOk(one)) ||
      /key ?does ?not ?exist/i.test(logOf(run, call.src)))
  );
}

export const STORES = {
  "overwrite": {
    fact:
      "A write replaced the key's latest value, and its node had read another value, or none.",
    checks: [
      says(
        "{node} read {seen}, {order} {writer}[ had] stored {latest} in key {key} of {store}. At {time} s, {node} overwrote that with {value}",
        (run, parts) =>
          overwrites(run, parts).some(({ own, other }) =>
            ownReadsBefore(own, run).some((read) => {
              const order = read.reply!.m < other.reply!.m
                ? "then"
                : "although";
              return returned(parts.seen, read) && parts.order === order;
            })
          ),
      ),
      says(
        "{writer} stored {latest} in key {key} of {store}. At {time} s, {node} overwrote that with {value} without reading it[ after its {crash}]",
        (run, parts) => {
          const sinceMs = parts.crash ? crashAt(run, parts.node) : -Infinity;
          return sinceMs !== undefined &&
            overwrites(run, parts).some(({ own }) =>
              !ownReadsBefore(own, run).some((read) =>
                read.t > sinceMs && returned(parts.latest, read)
              )
            );
        },
      ),
      labels("overwrites {latest}", (call, run, { latest }) => {
        const other = missedBy(call, run);
        return isWrite(call) && other && shows(latest, written(other));
      }),
    ],
  },
  "stale-read": {
    fact:
      "A store returned another value than the last one that it had accepted.",
    checks: [
      says(
        "{node} read {seen} from key {key} of {store} at {time} s, although {peer} had stored {latest}",
        (run, parts) =>
          callsAt(run, parts).some((read) => {
            const write = missedBy(read, run);
            return returned(parts.seen, read) && write?.src === parts.peer &&
              shows(parts.latest, written(write));
          }),
      ),
      labels(
        "stale: the value was {latest}",
        ({ request }, run, { latest }) => {
          const write = missedBy(request, run);
          return request?.body.type === "read" && write &&
            shows(latest, written(write));
        },
      ),
    ],
  },
  "ignored-conflict": {
    fact:
      "A cas failed, and the node acknowledged the addition without another write.",
    checks: [
      says(
        "{node}'s cas of key {key} of {store} got {error} at {time} s, but {node} acknowledged the addition",
        (run, parts) =>
          callsAt(run, parts).some((cas) =>
            namesError(parts.error, cas.reply) && isIgnored(cas, run)
          ),
      ),
      labels(
        "the cas failed",
        ({ request, body }) =>
          request?.body.type === "cas" && body.type === "error",
      ),
    ],
  },
  "null-stored": {
    fact: "The store accepted null, or no value, for the key.",
    checks: [
      says(
        "{node} stored no number in key {key} of {store} at {time} s",
        (run, parts) =>
          callsAt(run, parts).some((call) =>
            isWrite(call) && written(call) == null
          ),
      ),
    ],
  },
  "unsynced-read": {
    fact:
      "The node's last read was correct, and read another node's write from seq-kv without writing first.",
    checks: [
      says(
        "{node}'s final read was correct, but it only read {key}, which another node had written",
        (run, { node, key }) => {
          const final = asked(run, node, "read").findLast(isOk);
          const adds = operations(run, "add");
          const sum = Number(final?.reply?.body.value);
          return final && sumOf(adds.filter(isOk)) <= sum &&
            sum <= sumOf(adds) &&
            sent(run, { src: node }).some((read) =>
              read.m > final.m && shows(key, read.body.key) &&
              isUnsynced(read, run) &&
              before(read, run).some((one) => isWrite(one) && one.src !== node)
            );
        },
      ),
    ],
  },
  "use-cas": {
    fact: "A node read a key, and then replaced a later version with `write`.",
    checks: [
      says(
        "replace that write with a cas from the value that was read, and start again if it fails",
        (run) =>
          marked(run, "access").some((call) => {
            const other = missedBy(call, run);
            return call.body.type === "write" && other &&
              ownReadsBefore(call, run).some((read) =>
                !returned(json(written(other)), read)
              );
          }),
      ),
    ],
  },
  "repeat-cas": {
    fact: "A node acknowledged an addition after its cas had failed.",
    checks: [
      says(
        "acknowledge an addition only when a cas from the current value has succeeded, however many tries that takes",
        (run) => marked(run).some((cas) => isIgnored(cas, run)),
      ),
    ],
  },
  "read-again": {
    fact: "A node repeats a failed cas with the value of an old read.",
    checks: [
      says(
        "read the value again before each repeat of the cas",
        (run) => restsOnOldRead(run).includes(true),
      ),
    ],
  },
  "check-from": {
    fact: "A node repeats a failed cas, and not because of an old read.",
    checks: [
      says(
        "'from' must equal the key's current value, also in its type. If the key is a lock, release it on every path",
        (run) => restsOnOldRead(run).includes(false),
      ),
    ],
  },
  "sync": {
    fact: "The blamed read of seq-kv follows no write of a new value.",
    checks: [says("seq-kv may return old values: {advice}", (run) => {
      const accesses = marked(run, "access");
      const calls = accesses.length > 0 ? accesses : run.messages;
      return calls.some((call) => isUnsynced(call, run));
    })],
  },
  "use-lin-kv": {
    fact: "lww-kv lost a write, or returned an old value.",
    checks: [
      says(
        "lww-kv loses writes: use lin-kv",
        (run) =>
          marked(run, "access").some((call) =>
            call.dest === "lww-kv" && missedBy(call, run)
          ),
      ),
    ],
  },
  "start-empty": {
    fact:
      "A node did not finish a request after a store had answered a read with error 20.",
    checks: [
      says(
        "error 20 only says that a key has no value yet: continue with an empty one, such as 0",
        (run) => stoppedAtMissingKey(run, "read").length > 0,
      ),
    ],
  },
  "create-key": {
    fact:
      "A node did not finish a request after a cas that may not create its key had got error 20.",
    checks: [
      says(
        "a cas got error 20, because its key has no value yet: {advice}",
        (run) =>
          stoppedAtMissingKey(run, "cas").some(({ body }) =>
            !body.create_if_not_exists
          ),
      ),
    ],
  },
} satisfies Facts;
