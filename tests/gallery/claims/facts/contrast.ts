/** Facts about the expected and the found part of a reply. A claim's text is "rule; expected X; headline". */
import { type Check, type Facts, type Parts, says } from "../fact.ts";
import {
  arrival,
  asked,
  carries,
  internal,
  isOk,
  isUnanswered,
  leavesOf,
  operation,
  operations,
  readsOf,
  stepsOf,
} from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { abridges, itemsOf, json, shows } from "../texts.ts";
import { PROOF_CONTRASTS } from "./proofs.ts";
import { contradictsItself, registerText, writesOf } from "./results.ts";

/** A client's request, and the part that its reply is said to have. */
interface Found extends Message {
  part: string;
}

type Pair = [offset: number, message: unknown];

function foundIn(run: Run): (Found | undefined)[] {
  return (run.story.problems.contrast?.found ?? []).map(
    ({ operation: op, part }) => {
      const request = operation(run, op);
      return request && { ...request, part };
    },
  );
}

/** Checks a rule that one reply has broken. */
function single<Template extends string>(
  template: Template,
  isTrue: (found: Found, parts: Parts<Template>, run: Run) => unknown,
): Check {
  return says(template, (run, parts) => {
    const [found, ...others] = foundIn(run);
    return found && others.length === 0 && isTrue(found, parts, run);
  });
}

/** Checks a rule that two replies have broken together. */
function both<Template extends string>(
  template: Template,
  isTrue: (first: Found, second: Found, parts: Parts<Template>) => unknown,
): Check {
  return says(template, (run, parts) => {
    const [first, second] = foundIn(run);
    return first && second && first.m !== second.m &&
      isTrue(first, second, parts);
  });
}

function hasPart({ part, reply }: Found, field: string): boolean {
  return reply !== undefined && shows(part, reply.body[field]);
}

function listOf({ reply }: Message): unknown[] {
  return [reply?.body.messages ?? reply?.body.value ?? []].flat();
}

function copiesIn(list: unknown, value: string): number {
  return [list].flat().filter((one) => shows(value, one)).length;
}

function lacks(read: Found, value: string): boolean {
  const list = listOf(read);
  const length = read.part === "[]" ? 0 : parseInt(read.part);
  return isOk(read) && list.length === length && copiesIn(list, value) === 0;
}

/** Whether an operation's reply has acknowledged or returned a value. */
function confirms(request: Message, value: string): boolean {
  return isOk(request) &&
    (carries(request, value) || copiesIn(listOf(request), value) > 0);
}

/** Returns the sums that a read may return. An addition without a certain outcome may count or not. */
function possibleSums(read: Message, run: Run): number[] {
  let sums = [0];
  for (const add of operations(run, "add")) {
    const isRefused = [1, 10, 11, 12, 14, 20, 21, 22, 30].includes(
      Number(add.reply?.body.code),
    );
    if (isRefused && !isUnanswered(add) || add.t > arrival(read.reply)) {
      continue;
    }
    const added = sums.map((sum) => sum + Number(add.body.delta));
    const isCertain = isOk(add) && !isUnanswered(add);
    sums = isCertain ? added : [...new Set([...sums, ...added])];
  }
  return sums;
}

/** Returns the offsets and messages that a send or a poll has shown of a log. */
function pairsOf({ body, reply }: Message, key: string): Pair[] {
  if (body.type !== "send") return Object(reply?.body.msgs)[key] ?? [];
  return body.key === key ? [[Number(reply?.body.offset), body.msg]] : [];
}

function offsetsIn(message: Message | undefined): Record<string, number> {
  return Object(message?.body.offsets);
}

/** Returns the offset that a found part gives a message. */
function offsetOf(
  found: Found,
  key: string,
  message: string,
): number | undefined {
  return pairsOf(found, key).find((pair) =>
    shows(message, pair[1]) &&
    (shows(found.part, pair) || found.part === `offset ${pair[0]}`)
  )?.[0];
}

/** Returns the keys for which a transaction has read the found part, or a list with it. */
function keysWithPart(found: Found): unknown[] {
  return readsOf(found).filter(([, , value]) =>
    shows(found.part, value) || copiesIn(value, found.part) > 0
  ).map(([, key]) => key);
}

export const CONTRASTS = {
  "origin": {
    fact:
      "The found part is attributed to the right operation, with its type, fields and node.",
    except: "that the operation is a final one",
    checks: [
      says(
        "operation {op}, [final ]{type}[ {fields}] at {node}",
        (run, { op, type, fields, node }) => {
          const request = foundIn(run).find((one) => one?.op === +op);
          return request?.body.type === type && request.dest === node &&
            itemsOf(fields).every((field) => {
              const [start = "", name = type] = /^(\w+) /.exec(field) ?? [];
              // A shortened map has its "…" at the end, wherever the gap is.
              const text = field.slice(start.length).replace(
                /^\{(?=.*…)/,
                "{…",
              );
              return abridges(text, request.body[name]);
            });
        },
      ),
    ],
  },
  "contrast": {
    fact:
      "The replies have the found parts, the messages imply the expected one, and the headline says so.",
    except:
      "the order of operations on registers and in transactions, and the exact range of a count of callbacks",
    checks: [
      single(
        "a node must serve its clients; expected {type}_ok",
        (found, { type }) =>
          found.body.type === type &&
          found.part ===
            (isUnanswered(found)
              ? "no reply in time"
              : `error ${found.reply?.body.code}`),
      ),
      single(
        "a reply repeats the text of its request; expected {text}",
        ({ body, reply, part }, { text }) =>
          shows(text, body.echo) && abridges(part, reply?.body.echo) &&
          json(body.echo) !== json(reply?.body.echo),
      ),
      both(
        "each id is unique among all nodes; expected different ids",
        (first, second) =>
          hasPart(first, "id") && hasPart(second, "id") &&
          json(first.reply?.body.id) === json(second.reply?.body.id),
      ),
      single(
        "a callback is pending until its reply or its timeout; expected {count}[ to {count2}]",
        (found, { count, count2 }, run) => {
          const open = internal(run).filter((rpc) =>
            rpc.src === found.dest && rpc.t <= arrival(found.reply) &&
            arrival(rpc.reply) >= found.t
          );
          const isOutside = +found.part < +count ||
            +found.part > Number(count2 || count);
          return (hasPart(found, "count") || hasPart(found, "pending")) &&
            isOutside && +count <= open.length;
        },
      ),
      says(
        "each operation takes effect at one moment, for all nodes; expected one order",
        (run) => {
          const all = foundIn(run);
          return all.length > 0 && all.every((one) => {
            const code = one?.reply?.body.code;
            return one && one.body.key === all[0]?.body.key &&
              one.part ===
                (code === undefined ? registerText(one) : `error ${code}`);
          });
        },
      ),
      ...PROOF_CONTRASTS,
      ...setChecks(),
      ...counterChecks(),
      ...logChecks(),
      ...transactionChecks(),
    ],
  },
} satisfies Facts;

function setChecks(): Check[] {
  return [
    single(
      "<every message must reach every node|in the end, all nodes have the same messages>; expected a list with {value}",
      (read, { value }, run) =>
        lacks(read, value) &&
        run.operations.some((one) => confirms(one, value)),
    ),
    single(
      "a node keeps what it has acknowledged or returned; expected a list with {value}",
      (read, { value }, run) =>
        lacks(read, value) &&
        asked(run, read.dest).some((one) =>
          arrival(one.reply) <= read.t && confirms(one, value)
        ),
    ),
    single(
      "a read returns only what clients have added; expected a list without {value}",
      (read, { value }, run) =>
        read.part === `a list with ${value}` && confirms(read, value) &&
        !run.operations.some((one) =>
          one.t <= arrival(read.reply) && carries(one, value) &&
          !hadNoEffect(one)
        ),
    ),
    single(
      "a read returns each message once; expected {value} once",
      (read, { value }) => {
        const count = copiesIn(listOf(read), value);
        return count > 1 && read.part === `${count} copies of ${value}`;
      },
    ),
  ];
}

/** Of Maelstrom's errors, only a timeout and a crash leave the outcome open. */
function hadNoEffect({ reply }: Message): boolean {
  const { type, code } = reply?.body ?? {};
  return type === "error" && code !== 0 && code !== 13;
}

function counterChecks(): Check[] {
  return [
    single(
      "a read returns the sum of the additions at all nodes; expected <another sum|{count}[ to {count2}]>",
      (read, { count, count2 }, run) => {
        const sums = possibleSums(read, run);
        const isRange = Math.min(...sums) === +count &&
          Math.max(...sums) === Number(count2 || count);
        return hasPart(read, "value") && !sums.includes(+read.part) &&
          (!count || isRange);
      },
    ),
    single(
      "the counter only grows; expected {count} or more",
      (read, { count }, run) =>
        hasPart(read, "value") && +read.part < +count &&
        operations(run, "read").some(({ reply }) =>
          reply?.body.value === +count && reply.t <= read.t
        ),
    ),
    both(
      "in the end, all nodes agree; expected the same sum",
      (first, second) =>
        hasPart(first, "value") && hasPart(second, "value") &&
        first.part !== second.part,
    ),
  ];
}

function logChecks(): Check[] {
  const twoOffsets =
    'a message keeps the offset that its send_ok gave it; expected one offset; message {message} of key "{key}" is at two offsets';
  return [
    single(
      "a log has no negative offsets; expected an offset of 0 or more; a send to key {key} got offset {offset}",
      ({ body, reply, part }, { key, offset }) =>
        shows(key, body.key) && reply?.body.offset === +offset && +offset < 0 &&
        part === `offset ${offset}`,
    ),
    single(
      "a poll starts at the requested offset; expected offset {offset} or more; a poll asked for offset {offset}, but got offset {offset2}",
      (poll, { offset, offset2 }) =>
        Object.entries(offsetsIn(poll)).some(([key, from]) => {
          const [first] = pairsOf(poll, key);
          return from === +offset && first?.[0] === +offset2 &&
            first[0] < from && shows(poll.part, first);
        }),
    ),
    single(
      "a poll returns the messages in the order of their log; expected rising offsets; a poll returned offset {offset2} after offset {offset}",
      (poll, { offset, offset2 }) =>
        +offset2 <= +offset && poll.part.startsWith(`[${offset},`) &&
        poll.part.includes(`],[${offset2},`) &&
        json(poll.reply?.body.msgs).includes(poll.part),
    ),
    both(
      'each offset of a log has one message; expected different offsets; messages {one} and {other} of key "{key}" both got offset {offset}',
      (first, second, { one, other, key, offset }) =>
        one !== other && offsetOf(first, key, one) === +offset &&
        offsetOf(second, key, other) === +offset,
    ),
    both(
      'a poll returns pairs of offset and message, as send_ok gave them; expected one message; two replies disagree on the message at offset {offset} of key "{key}"',
      (first, second, { key, offset }) => {
        const [one, other] = [first, second].map(({ body, part }) =>
          json(body.type === "send" ? body.msg : JSON.parse(part)[1])
        );
        return one !== other && offsetOf(first, key, one!) === +offset &&
          offsetOf(second, key, other!) === +offset;
      },
    ),
    says(twoOffsets, (run, { message, key }) => {
      const offsets = foundIn(run).flatMap((found) =>
        found?.part.split(" and ").map((part) =>
          offsetOf({ ...found, part }, key, message)
        )
      );
      return !offsets.includes(undefined) && new Set(offsets).size === 2;
    }),
    both(
      'a send appends to its log; expected rising offsets; a send to key "{key}" got offset {offset2} after offset {offset}',
      (first, second, { key, offset, offset2 }) =>
        +offset2 <= +offset && arrival(first.reply) <= second.t &&
        offsetOf(first, key, json(first.body.msg)) === +offset &&
        offsetOf(second, key, json(second.body.msg)) === +offset2,
    ),
    single(
      '{type}_ok gave that message the offset {offset}, in operation {op}; expected {pair}; {failure} message {message} of key "{key}"',
      (poll, { type, offset, op, pair, failure, message, key }, run) => {
        const hasPair = (one: Message) =>
          pairsOf(one, key).some((own) => shows(pair, own));
        const source = operation(run, op);
        if (source?.body.type !== type || !hasPair(source) || hasPair(poll)) {
          return false;
        }
        const previous = pairsOf(poll, key).findLast(([at]) => at < +offset);
        const next = pairsOf(poll, key).find(([at]) => at > +offset);
        const part = (next ? json(next) : "nothing") +
          (previous ? ` after ${json(previous)}` : "");
        const isDue = Number(offsetsIn(poll)[key]) <= +offset &&
          (next || arrival(source.reply) <= poll.t);
        const isUnseen = operations(run, "poll").every((one) =>
          pairsOf(one, key).every((own) => !shows(message, own[1]))
        );
        return pair === `[${offset},${message}]` && poll.part === part &&
          isDue &&
          (failure === "a poll left out" ||
            failure === "no poll returned" && isUnseen);
      },
    ),
    single(
      'no client had stored that for key "{key}"; expected not {value}',
      (found, { key, value }, run) => {
        const earlier = run.operations.filter(({ t }) =>
          t <= arrival(found.reply)
        );
        if (found.body.type === "poll") {
          return offsetOf(found, key, value) !== undefined &&
            !earlier.some(({ body }) =>
              body.key === key && shows(value, body.msg)
            );
        }
        return found.part === value &&
          shows(value, offsetsIn(found.reply)[key]) &&
          !earlier.some((one) =>
            one.body.type === "commit_offsets" &&
            shows(value, offsetsIn(one)[key])
          );
      },
    ),
    single(
      "{node} had confirmed that offset in operation {op}; expected {offset} or more",
      (found, { node, op, offset }, run) => {
        const source = operation(run, op);
        if (
          source?.dest !== node || !isOk(source) ||
          arrival(source.reply) > found.t
        ) return false;
        return Object.entries({
          ...offsetsIn(source),
          ...offsetsIn(source.reply),
        }).some(([key, confirmed]) => {
          const said = offsetsIn(found.reply)[key] ?? null;
          return confirmed === +offset && shows(found.part, said) &&
            (said ?? -1) < confirmed;
        });
      },
    ),
  ];
}

function transactionChecks(): Check[] {
  return [
    single(
      "a transaction sees its own earlier writes and reads; expected {value}; a transaction contradicted itself on key {key}",
      (found, { value, key }) => {
        const expected = value === `not ${found.part}`
          ? stepsOf(found.reply).map((step) => json(step[2]))
          : [value];
        return expected.some((one) =>
          contradictsItself(found, key, found.part, one)
        );
      },
    ),
    single(
      "a read returns only what was written before; expected not {value}",
      (found, { value }, run) => {
        const others = run.operations.filter(({ m, t }) =>
          m !== found.m && t <= arrival(found.reply)
        );
        return found.part === value &&
          keysWithPart(found).some((key) =>
            others.every((one) => copiesIn(writesOf(one, key), value) === 0)
          );
      },
    ),
    single(
      "the node already had the later value {later}; expected not {value}",
      (found, { later, value }, run) => {
        const steps = asked(run, found.dest).filter(({ m }) => m <= found.m)
          .flatMap(({ reply }) => stepsOf(reply));
        return found.part === value && later !== value &&
          steps.some(([, key, had]) =>
            keysWithPart(found).includes(key) && shows(later, had)
          );
      },
    ),
    single(
      "operation {op} wrote that, but {fate}; expected not {value}; a transaction read an uncommitted value of key {key}",
      (found, { op, fate, value, key }, run) => {
        const writer = operation(run, op);
        if (
          !writer || found.part !== value || !keysWithPart(found).includes(+key)
        ) return false;
        const writes = writesOf(writer, +key);
        return fate === "failed"
          ? writer.reply?.body.type === "error" && copiesIn(writes, value) > 0
          : fate === "changed the key again before its end" &&
            copiesIn(writes.slice(0, -1), value) > 0;
      },
    ),
    single(
      "a transaction sees its own appends; expected a list with {value}",
      ({ part, reply }, { value }) =>
        part === `a list without ${value}` &&
        stepsOf(reply).some(([action, key, item], i, steps) =>
          action === "append" && shows(value, item) &&
          steps.slice(i).some((step) =>
            step[0] === "r" && step[1] === key && copiesIn(step[2], value) === 0
          )
        ),
    ),
    single(
      "each append happens once; expected {value} once",
      (found, { value }) =>
        found.part === `${value} more than once` &&
        readsOf(found).some(([, , list]) => copiesIn(list, value) > 1),
    ),
    both(
      "all nodes apply the writes to a key in the same order; expected one order of writes; two reads of key {key} contradict each other",
      (first, second, { key }) => {
        const [one, other] = [first, second].map((found) =>
          readsOf(found).find((step) =>
            shows(key, step[1]) && abridges(found.part, step[2])
          )
        );
        if (!one || !other) return false;
        const items = leavesOf(other[2]);
        return leavesOf(one[2]).some((item, i) =>
          i < items.length && item !== items[i]
        );
      },
    ),
    both(
      "of two updates of a key, the later one sees the earlier one; expected different reads",
      (first, second) =>
        first.part === second.part &&
        keysWithPart(first).some((key) =>
          keysWithPart(second).includes(key) &&
          writesOf(first, key).length > 0 && writesOf(second, key).length > 0
        ),
    ),
    single(
      "only the values of reads may change; expected {steps}; the reply to a transaction doesn't match its request",
      (found, { steps }) => {
        const shapeOf = (message?: Message) =>
          json(
            stepsOf(message).map((step) =>
              step?.[0] === "r" ? [step[1], step.length] : step
            ),
          );
        return abridges(steps, found.body.txn) &&
          abridges(found.part, found.reply?.body.txn) &&
          shapeOf(found) !== shapeOf(found.reply);
      },
    ),
  ];
}
