/** Facts about the results of operations: ids, registers, callbacks and transactions. */
import { isRounded } from "../../stored_run.ts";
import { type Facts, labels, parse, says } from "../fact.ts";
import {
  arrival,
  asked,
  carries,
  isClient,
  isOk,
  leavesOf,
  marked,
  operation,
  operations,
  readsOf,
  sent,
  stepsOf,
  sumOf,
} from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { isAt, itemsOf, json, shows } from "../texts.ts";
import { isRefuted, LOST_VALUE_HINT, REVIVAL_NOTE } from "./proofs.ts";

function offsetsOf({ body }: Message): Record<string, number> {
  return body.offsets as Record<string, number>;
}

/** Returns the values that a transaction asks to write to a key. */
export function writesOf(request: Message, key: unknown): unknown[] {
  return stepsOf(request).filter((step) => step[0] !== "r" && step[1] === key)
    .map(([, , value]) => value);
}

/** Whether a transaction read a value right after it had written or read another one. */
export function contradictsItself(
  { reply }: Message,
  key: string,
  found: string,
  expected: string,
): boolean {
  const steps = stepsOf(reply).filter((step) => shows(key, step[1]));
  return found !== expected &&
    steps.some(([action, , value], i) =>
      action === "r" && shows(found, value) &&
      steps.slice(0, i).some((step) => shows(expected, step[2]))
    );
}

/** Names an operation on a register. */
export function registerText({ body, reply }: Message): string {
  if (body.type === "write") return `the write of ${json(body.value)}`;
  if (body.type === "cas") {
    return `the cas from ${json(body.from)} to ${json(body.to)}`;
  }
  return reply?.body.type === "read_ok"
    ? `a read of ${json(reply.body.value)}`
    : "a read";
}

function deedOf(request: Message): string {
  const { value, code } = request.reply?.body ?? {};
  if (!isOk(request)) {
    return `refused ${registerText(request)} with error ${code}`;
  }
  return request.body.type === "read"
    ? `read ${json(value)}`
    : `accepted ${registerText(request)}`;
}

/** Returns the described operation on a register, and then all others on its key. */
function onRegister(
  run: Run,
  { node, deed, key, time }: Record<"node" | "deed" | "key" | "time", string>,
): Message[] {
  const all = run.operations.filter(({ body }) => shows(key, body.key));
  const own = all.find((one) =>
    one.dest === node && isAt(time, one) &&
    `${deed} `.replace(":", " ").startsWith(`${deedOf(one)} `)
  );
  return own ? [own, ...all.filter((one) => one !== own)] : [];
}

function duplicateIds(run: Run): Message[][] {
  const byId = Map.groupBy(
    sent(run, { type: "generate_ok" }),
    ({ body }) => json(body.id),
  );
  return [...byId.values()].filter(({ length }) => length > 1);
}

/** Reads the ids as text, because `JSON.parse` would round them. */
export function hasRoundedIds(run: Run): boolean {
  const ids = run.read("messages.jsonl").match(/(?<="id": ?)\d+/g) ?? [];
  const large = ids.filter((id) => !Number.isSafeInteger(Number(id)));
  return large.length > 0 && large.every((id) => `${Number(id)}` === id);
}

/** Returns the replies after an RPC that count more callbacks than there are later RPCs without a reply. */
function countsOf(rpc: Message, run: Run): Message[] {
  const later = sent(run, { src: rpc.src }).filter(({ m }) => m > rpc.m);
  return later.filter(({ t, body }) => {
    const open = later.filter((one) =>
      !isClient(one.dest) && one.t <= t && arrival(one.reply) > t
    );
    return Number(body.count ?? body.pending) > open.length;
  });
}

export const RESULTS = {
  "same-id": {
    fact: "Two different replies have this id.",
    checks: [
      says(
        "{client} got {id} from {src}[ through {node}] at {time} s. {client2} got {id} from {src2}[ through {node2}] at {time2} s",
        (run, parts) => {
          const replies = (
            dest: string,
            source: string,
            relay: string,
            time: string,
          ) => {
            const isRelayed = sent(run, { src: source, dest: relay }).some((
              { plain },
            ) => json(plain).includes(parts.id));
            if (relay && !isRelayed) return [];
            return sent(run, { src: relay || source, dest }).filter((one) =>
              shows(parts.id, one.body.id) && isAt(time, one)
            );
          };
          const first = replies(
            parts.client,
            parts.src,
            parts.node,
            parts.time,
          );
          const second = replies(
            parts.client2,
            parts.src2,
            parts.node2,
            parts.time2,
          );
          return first.some((one) => second.some((other) => other !== one));
        },
      ),
      labels("the same id", ({ plain }, run) => {
        const fields = Object.values({
          ...plain,
          msg_id: null,
          in_reply_to: null,
        }).map(json);
        return duplicateIds(run).some(([first]) =>
          fields.includes(json(first?.body.id))
        );
      }),
    ],
  },
  "rounded-id": {
    fact: "All ids beyond the safe integers are printed floats.",
    checks: [
      says(
        "The ids above 9007199254740991 have only the digits of a float, so they seem to be rounded",
        hasRoundedIds,
      ),
    ],
  },
  "own-ids": {
    fact: "Two nodes made the same id, and nothing suggests rounding.",
    checks: [
      says(
        'different nodes make the same ids: build each id from the \'node_id\' from "init", a separator and a counter, as in "n1-7"',
        (run) =>
          !hasRoundedIds(run) &&
          duplicateIds(run).some((same) =>
            same.some(({ src }) => src !== same[0]?.src)
          ),
      ),
    ],
  },
  "id-as-string": {
    fact:
      "One node returned an id twice, and all large ids look like printed floats.",
    checks: [
      says(
        "return the id as a string",
        (run) =>
          hasRoundedIds(run) &&
          duplicateIds(run).some((same) =>
            new Set(same.map(({ src }) => src)).size < same.length
          ),
      ),
    ],
  },
  "conflict": {
    fact:
      "The operations on the register had these results, and no order explains those in the timeline.",
    except: "the number of the other operations",
    checks: [
      REVIVAL_NOTE,
      says(
        "{node} {deed} for key {key} at {time} s, which fits no order of {count} other operation[s] on that key",
        (run, parts) => {
          const [own] = onRegister(run, parts);
          return own && isRefuted(own, run);
        },
      ),
      says(
        "{node} {deed} for key {key} at {time} s, but no client had stored <it|a value|the value that it expects>",
        (run, parts) => {
          const [own, ...others] = onRegister(run, parts);
          if (!own) return false;
          const stored: unknown[] = others.filter((one) =>
            isOk(one) && arrival(one.reply) < own.t
          ).flatMap(({ body }) => body.to ?? body.value ?? []);
          return isOk(own)
            ? !stored.includes(own.body.from ?? own.reply?.body.value)
            : stored.length === 0;
        },
      ),
    ],
  },
  "operations": {
    fact: "Each operation began at that time.",
    checks: [
      says(
        "Operation {list}",
        (run, { list }) =>
          list.split(", operation ").every((text) => {
            const parts = parse("{op} began at {time} s", text);
            return parts && isAt(parts.time, operation(run, parts.op));
          }),
      ),
    ],
  },
  "kept-callback": {
    fact:
      "So long after the RPC, the node counted more callbacks than its later RPCs explain.",
    checks: [
      says(
        "the RPC with the 'msg_id' {count} {fate}, and {node} still counted its callback[, or an earlier one,] {time} s after sending it",
        (run, { count, fate, node, time }) =>
          marked(run, "kept").some((rpc) =>
            rpc.src === node && rpc.body.msg_id === +count &&
            countsOf(rpc, run).some((reply) =>
              fate ===
                (arrival(rpc.reply) <= reply.t
                  ? "was answered"
                  : "got no reply") &&
              [reply.t, arrival(reply.request)].some((ms) =>
                isRounded(time, (ms - rpc.t) / 1000)
              )
            )
          ),
      ),
      labels(
        "its callback[, or an earlier one,] stays",
        (rpc, run) =>
          countsOf(rpc, run).some((reply) => marked(run).includes(reply)),
      ),
    ],
  },
  "null-reads": {
    fact: "The transactions had so many reads, and each returned null.",
    checks: [
      says(
        "all {count} reads in transactions returned null",
        (run, { count }) => {
          const reads = run.operations.flatMap(readsOf);
          return reads.length === +count &&
            reads.every(([, , value]) => value === null);
        },
      ),
    ],
  },
  "replication": {
    fact:
      "No read returned another node's write, and at least so many followed one. Or a listing lacks the named offset, and none has another node's.",
    checks: [
      says(
        `{node} did not list offset {count} of key "{key}", which {other} had confirmed {time} s before, and no node ever listed another node's commit. {advice}`,
        (run, { node, count, key, other, time }) => {
          const commits = operations(run, "commit_offsets");
          const listings = operations(run, "list_committed_offsets")
            .filter(isOk);
          const isOwn = (listing: Message, log: string, offset: number) =>
            offset <= 0 ||
            commits.some((commit) =>
              commit.dest === listing.dest && offsetsOf(commit)[log] === offset
            );
          const lacks = (listing: Message, commit: Message) =>
            listing.dest === node && commit.dest === other && isOk(commit) &&
            offsetsOf(commit)[key] === +count &&
            (listing.body.keys as string[]).includes(key) &&
            (offsetsOf(listing.reply!)[key] ?? 0) < +count &&
            Math.abs(listing.t - arrival(commit.reply) - +time * 1000) <= 6;
          return listings.every((listing) =>
            Object.entries(offsetsOf(listing.reply!)).every(([log, offset]) =>
              isOwn(listing, log, offset)
            )
          ) &&
            listings.some((listing) =>
              commits.some((commit) => lacks(listing, commit))
            );
        },
      ),
      says(
        "no node ever read another node's write, although {count} reads asked for a key that another node had written last. {advice}",
        (run, { count }) => {
          let chances = 0;
          for (const reader of run.operations) {
            for (const [, key, value] of readsOf(reader)) {
              const writers = run.operations.filter((one) =>
                one.m < reader.m && writesOf(one, key).length > 0
              );
              const foreign = writers.filter(({ dest }) =>
                dest !== reader.dest
              );
              if (
                foreign.some((one) =>
                  leavesOf(value).some((item) =>
                    writesOf(one, key).includes(item)
                  )
                )
              ) return false;
              if (
                foreign.length > 0 && foreign.at(-1) === writers.at(-1)
              ) chances++;
            }
          }
          return chances >= +count;
        },
      ),
    ],
  },
  "strict-check": {
    fact: "The named reply has the described defect.",
    checks: [
      LOST_VALUE_HINT,
      says(
        '{node}\'s reply to operation {op}, {type}, has key "{key}", but the requested keys are: {keys}',
        (run, { node, op, type, key, keys }) => {
          const request = operation(run, op);
          if (request?.dest !== node || request.body.type !== type) {
            return false;
          }
          const wanted = leavesOf(
            request.body.keys ?? Object.keys(Object(request.body.offsets)),
          );
          const { offsets, msgs } = request.reply?.body ?? {};
          return key in Object(offsets ?? msgs) && !wanted.includes(key) &&
            `${wanted.map(json).sort()}` === `${itemsOf(keys).sort()}`;
        },
      ),
      says(
        'Maelstrom\'s checker crashes because polls returned the key "{key}", but never with a message: leave out keys without messages',
        (run, { key }) => {
          const batches = operations(run, "poll").filter(isOk)
            .map(({ reply }) => Object(reply?.body.msgs)[key])
            .filter(Array.isArray);
          return batches.length > 0 &&
            batches.every(({ length }) => length === 0);
        },
      ),
      says(
        "operation {op}, a read of {node}, returned {count}, but {node} had returned {count2} in operation {op2}",
        (run, { op, node, count, count2, op2 }) => {
          const later = operation(run, op);
          const earlier = operation(run, op2);
          if (later?.dest !== node || earlier?.dest !== node) return false;
          return arrival(earlier.reply) <= later.t && +count < +count2 &&
            later.reply?.body.value === +count &&
            earlier.reply?.body.value === +count2;
        },
      ),
      says(
        "operation {op}, a read of {node}, returned {count}, but the sum was between {count2} and {count3} at that time",
        (run, { op, node, count, count2, count3 }) => {
          const read = operation(run, op);
          if (read?.dest !== node) return false;
          const begun = operations(run, "add").filter(({ t }) =>
            t <= arrival(read.reply)
          );
          const confirmedToReader = begun.filter((add) =>
            add.src === read.src && isOk(add) && arrival(add.reply) < read.t
          );
          const isOutside = +count < +count2 || +count > +count3;
          return read.reply?.body.value === +count && isOutside &&
            sumOf(confirmedToReader) === +count2 && sumOf(begun) === +count3;
        },
      ),
      says(
        "{node}'s final read contains {value}, which no client sent",
        (run, { node, value }) => {
          const reply = asked(run, node, "read").at(-1)?.reply;
          return reply && carries(reply, value) &&
            !run.operations.some((one) => carries(one, value));
        },
      ),
      says(
        "operation {op} ({node}) read {found} of key {key}, after it had written {value} itself",
        (run, { op, node, found, key, value }) => {
          const request = operation(run, op);
          return request?.dest === node &&
            writesOf(request, +key).includes(+value) &&
            contradictsItself(request, key, found, value);
        },
      ),
    ],
  },
} satisfies Facts;
