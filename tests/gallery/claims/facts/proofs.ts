/** Facts about failures that a few operations prove, and about the copies of their write. */
import { type Check, type Fact, type Facts, labels, says } from "../fact.ts";
import {
  arrival,
  isBetweenNodes,
  isLost,
  isOk,
  isUnanswered,
  leavesOf,
  operation,
  readsOf,
  stepsOf,
} from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { isAt, itemsOf, json } from "../texts.ts";

const DEFINITE_ERRORS = [1, 10, 11, 12, 14, 20, 21, 22, 30];

/** Returns the request whose reply is found wrong. Of two, it is the later one. */
function wrongIn(run: Run): Message | undefined {
  return operation(
    run,
    run.story.problems.contrast?.found.at(-1)?.operation ?? -1,
  );
}

function codeOf({ reply }: Message): unknown {
  return reply?.body.code;
}

function isRefused(request: Message): boolean {
  return !isUnanswered(request) &&
    DEFINITE_ERRORS.includes(Number(codeOf(request)));
}

/** Returns the time until which a request may take effect. */
function endOf(request: Message): number {
  const isCertain = isOk(request) && !isUnanswered(request) ||
    isRefused(request);
  return isCertain ? arrival(request.reply) : Infinity;
}

/** Returns the value that a request has written or read, as JSON. */
function leftBy({ body, reply }: Message): string {
  return json(body.to ?? body.value ?? reply?.body.value ?? null);
}

/** Returns the value that a read has returned or a `cas` has relied on, as JSON. */
function foundBy(request: Message): string {
  if (codeOf(request) === 20) return "null";
  return json(request.body.from ?? request.reply?.body.value ?? null);
}

/** Returns the other requests that may have changed the key before a reply. */
function writesBefore(wrong: Message, run: Run): Message[] {
  return run.operations.filter((one) =>
    one !== wrong && one.body.key === wrong.body.key &&
    one.body.type !== "read" && !isRefused(one) && one.t <= endOf(wrong)
  );
}

function isUnwritten(wrong: Message, run: Run): boolean {
  return isOk(wrong) && foundBy(wrong) !== "null" &&
    writesBefore(wrong, run).every((one) => leftBy(one) !== foundBy(wrong));
}

/** Whether a request had confirmed a value, and no write can have given the wrong reply its own value afterwards. */
function outdates(witness: Message, wrong: Message, run: Run): boolean {
  const explains = (one: Message) =>
    (leftBy(one) === foundBy(wrong)) !== (codeOf(wrong) === 22);
  return isOk(witness) && witness.body.key === wrong.body.key &&
    endOf(witness) < wrong.t && !explains(witness) &&
    writesBefore(wrong, run).filter(explains).every((one) =>
      endOf(one) < witness.t
    );
}

/** Returns the requests that the timeline shows. */
function shownIn({ operations, story }: Run): Message[] {
  return operations.filter((one) => story.arrows.some(({ m }) => m === one.m));
}

/**
 * Whether no order explains some requests on one key. Each other write may help,
 * at any time at which it can have taken effect.
 */
function areImpossible(requests: readonly Message[], run: Run): boolean {
  const [first] = requests;
  if (!first) return false;
  const isWrite = (one: Message) => one.body.type !== "read" && !isRefused(one);
  const helpers = run.operations.filter((one) =>
    one.body.key === first.body.key && isWrite(one) &&
    !requests.includes(one) &&
    requests.some((user) => one.t <= endOf(user) && fits(user, leftBy(one)))
  );
  const tried = new Set<string>();
  const canFinish = (
    value: string,
    left: readonly Message[],
    nowMs: number,
  ): boolean => {
    const due = left.filter((one) => requests.includes(one));
    const deadlineMs = Math.min(...due.map(endOf));
    if (deadlineMs === Infinity) return true;
    const open = left.filter((one) => nowMs <= endOf(one));
    const state = `${value} ${open.map(({ m }) => m)}`;
    if (tried.has(state)) return false;
    tried.add(state);
    return open.some((next) =>
      next.t <= deadlineMs &&
      (!requests.includes(next) || next.body.type === "write" ||
        fits(next, value)) &&
      canFinish(
        isWrite(next) ? leftBy(next) : value,
        open.filter((one) => one !== next),
        Math.max(nowMs, next.t),
      )
    );
  };
  return requests.every(({ body }) => body.key === first.body.key) &&
    !canFinish("null", [...requests, ...helpers], -Infinity);
}

/** Whether a read or a `cas` has the right reply for a register with this value. */
function fits(request: Message, value: string): boolean {
  return (foundBy(request) === value) !== (codeOf(request) === 22);
}

/** Whether the timeline has a request, and its operations on that key are impossible. */
export function isRefuted(wrong: Message, run: Run): boolean {
  const onKey = shownIn(run).filter(({ body }) => body.key === wrong.body.key);
  return onKey.includes(wrong) && areImpossible(onKey, run);
}

/** Whether a request had replaced the wrong reply's value, which can't have returned. */
function precludes(witness: Message, wrong: Message, run: Run): boolean {
  return isOk(witness) && leftBy(witness) !== foundBy(wrong) &&
    endOf(witness) < wrong.t && isRefuted(wrong, run);
}

/** Returns the shown request whose reply has found the wrong reply's value at a time. */
function sightingAt(
  time: string,
  wrong: Message,
  run: Run,
): Message | undefined {
  return shownIn(run).find((one) =>
    isOk(one) && one.body.type !== "write" && isAt(time, one.reply) &&
    foundBy(one) === foundBy(wrong) && endOf(one) < wrong.t
  );
}

/** The checks of a headline about a revived value, without the reply that first had the value. */
const REVIVALS: readonly Check[] = [
  headline(
    "but a later read at {node} found {value} again at {time2} s",
    precludes,
  ),
  headline(
    "but {node} acknowledged a later cas from {value} again at {time2} s",
    precludes,
  ),
];

/** Checks the note on a revived value, which belongs to the fact "conflict". */
export const REVIVAL_NOTE: Check = says(
  "the <write of|cas from {old} to> {value} (operation {op}) had taken effect by {time} s, and no other write explains operation {op2}. So it took effect twice, or {node} answered from an old state",
  (run, { value, op, time, op2, node }) => {
    const [source, wrong] = [operation(run, op), operation(run, op2)];
    return source && wrong?.dest === node && shownIn(run).includes(source) &&
      leftBy(source) === value && foundBy(wrong) === value &&
      sightingAt(time, wrong, run) && isRefuted(wrong, run);
  },
);

function isDoubleCas(first: Message, wrong: Message, run: Run): boolean {
  const restores = (one: Message) =>
    leftBy(one) === foundBy(wrong) && endOf(one) >= Math.min(first.t, wrong.t);
  return first !== wrong && first.body.key === wrong.body.key &&
    [first, wrong].every((one) =>
      one.body.type === "cas" && isOk(one) && foundBy(one) === foundBy(wrong)
    ) && !writesBefore(wrong, run).some(restores);
}

/** Returns the keys under which a transaction has appended or read an element that a later one lacks. */
function lostKeys(witness: Message, wrong: Message, element: string): string[] {
  const has = (list: unknown) => [list].flat().map(json).includes(element);
  if (endOf(witness) >= wrong.t) return [];
  return stepsOf(witness.reply)
    .filter(([, key, value]) =>
      has(value) &&
      readsOf(wrong).some((read) => read[1] === key && !has(read[2]))
    )
    .map(([, key]) => json(key));
}

/** Says what a node replied to a request on a register. */
function replyText(request: Message): string {
  const { dest, body } = request;
  const key = `key ${json(body.key)}`;
  if (body.type === "read" && isOk(request)) {
    return `a read of ${key} at ${dest} found ${leftBy(request)}`;
  }
  const name = {
    read: `a read of ${key}`,
    write: `the write of ${leftBy(request)} to ${key}`,
    cas: `the cas of ${key} from ${json(body.from)} to ${leftBy(request)}`,
  }[`${body.type}`];
  return isOk(request)
    ? `${dest} acknowledged ${name}`
    : `${dest} refused ${name} with error ${codeOf(request)}`;
}

/** Checks a headline that has the reply of another request first, and then the wrong one. */
function headline(
  ending: string,
  isProven: (
    other: Message,
    wrong: Message,
    run: Run,
    parts: Record<string, string>,
  ) => boolean,
): Check {
  return says(
    `{reply} at {time} s, ${ending}`,
    (run, parts: Record<string, string>) => {
      const wrong = wrongIn(run);
      if (!wrong || wrong.dest !== parts.node) return false;
      if (!isAt(`${parts.time2}`, wrong.reply)) return false;
      if (parts.value && parts.value !== foundBy(wrong)) return false;
      const isShown = (one: Message) =>
        [one, one.reply].every((message) =>
          run.story.arrows.some(({ m }) => m === message?.m)
        );
      return isShown(wrong) &&
        run.operations.some((other) =>
          isAt(`${parts.time}`, other.reply) && isShown(other) &&
          (other.body.type === "txn" || replyText(other) === parts.reply) &&
          isProven(other, wrong, run, parts)
        );
    },
  );
}

function provesLoss(
  other: Message,
  wrong: Message,
  run: Run,
  { reply = "" }: Record<string, string>,
): boolean {
  if (wrong.body.type !== "txn") {
    return foundBy(wrong) === "null" && outdates(other, wrong, run);
  }
  return leavesOf(stepsOf(other.reply)).map(json).some((element) =>
    lostKeys(other, wrong, element).some((key) =>
      reply ===
        `${other.dest} acknowledged the append of ${element} to key ${key}` ||
      reply === `a read of key ${key} at ${other.dest} found ${element}`
    )
  );
}

function provesRefusal(other: Message, wrong: Message, run: Run): boolean {
  return isRefused(other) && leftBy(other) === foundBy(wrong) &&
    isUnwritten(wrong, run);
}

/** Checks a headline that has only the wrong reply. */
function alone(
  ending: string,
  isProven: (wrong: Message, run: Run) => boolean,
): Check {
  return says(`{reply} at {time} s, ${ending}`, (run, { reply, time }) => {
    const wrong = wrongIn(run);
    return wrong && replyText(wrong) === reply && isAt(time, wrong.reply) &&
      isProven(wrong, run);
  });
}

function hasImpossibleError(wrong: Message): boolean {
  const { type } = wrong.body;
  return codeOf(wrong) === 20
    ? type === "write"
    : codeOf(wrong) === 22 && type !== "cas";
}

/** The checks of the headlines, which belong to the fact "example". */
export const PROOF_HEADLINES: readonly Check[] = [
  says(
    "key {key}: no order explains operations {list}",
    (run, { key, list }) => {
      const named = itemsOf(list).map((op) => operation(run, op));
      const shown = shownIn(run).filter((one) => named.includes(one));
      return shown.length === named.length &&
        json(shown[0]?.body.key) === key && areImpossible(shown, run);
    },
  ),
  says(
    "{reply} at {time} s, and then {rest}",
    (run, { reply, time, rest: text }, claim) => {
      const wrong = wrongIn(run);
      const sighting = wrong && sightingAt(time, wrong, run);
      return sighting && replyText(sighting) === reply &&
        REVIVALS.some((check) => check(run, { ...claim, text }));
    },
  ),
  ...REVIVALS,
  headline(
    "but a later <read|cas> at {node} found <nothing|a list without {element}> at {time2} s",
    provesLoss,
  ),
  headline(
    "but a later read at {node} found the older value {value} at {time2} s",
    outdates,
  ),
  headline(
    "but {node} acknowledged a later cas from the older value {value} at {time2} s",
    outdates,
  ),
  headline(
    "but {node} refused a later cas from {value} with error 22 at {time2} s",
    outdates,
  ),
  headline("but a read at {node} found {value} at {time2} s", provesRefusal),
  headline(
    "but {node} acknowledged a cas from {value} at {time2} s",
    provesRefusal,
  ),
  headline(
    "and {node} acknowledged another cas from {value} at {time2} s, although nothing wrote {value} in between",
    isDoubleCas,
  ),
  alone("but no client had written {value} to that key", isUnwritten),
  alone("but that error never applies to a {type}", hasImpossibleError),
];

/** Checks the row "expected", and that the last row "found" has the wrong reply's part. */
function expects(
  template: string,
  isTrue: (wrong: Message, run: Run, parts: Record<string, string>) => unknown,
): Check {
  // The fact "example" checks the headline.
  return says(`${template}; {headline}`, (run, parts) => {
    const wrong = wrongIn(run);
    const part = run.story.problems.contrast?.found.at(-1)?.part ?? "";
    return wrong && listParts(wrong).some((one) => part.startsWith(one)) &&
      isTrue(wrong, run, parts);
  });
}

function listParts(wrong: Message): string[] {
  if (wrong.body.type === "txn") return ["nothing", "a list without "];
  const code = codeOf(wrong);
  if (code !== undefined) return [`error ${code}`, `nothing (error ${code})`];
  return wrong.body.type === "cas" ? ["cas_ok"] : [foundBy(wrong)];
}

/** The checks of the rows "expected" and "found", which belong to the fact "contrast". */
export const PROOF_CONTRASTS: readonly Check[] = [
  expects(
    "{node} had confirmed that in operation {op}; expected [a list with ]{value}[ or newer]",
    (wrong, run, { node, op = "", value = "" }) => {
      const witness = operation(run, op);
      if (!witness || witness.dest !== node) return false;
      return wrong.body.type === "txn"
        ? lostKeys(witness, wrong, value).length > 0
        : leftBy(witness) === value && precludes(witness, wrong, run);
    },
  ),
  expects(
    "the key has had that value since operation {op}; expected cas_ok",
    (wrong, run, { op = "" }) => {
      const witness = operation(run, op);
      return witness && outdates(witness, wrong, run);
    },
  ),
  expects(
    "a definite error means that operation {op} had no effect; expected not {value}",
    (wrong, run, { op = "", value }) => {
      const refused = operation(run, op);
      return refused && value === foundBy(wrong) &&
        provesRefusal(refused, wrong, run);
    },
  ),
  expects(
    "a key has only the values that clients write to it; expected not {value}",
    (wrong, run, { value }) =>
      value === foundBy(wrong) && isUnwritten(wrong, run),
  ),
  expects(
    "only one cas can replace a value; expected one error 22",
    (wrong, run) => {
      const first = operation(
        run,
        run.story.problems.contrast?.found[0]?.operation ?? -1,
      );
      return first && isDoubleCas(first, wrong, run);
    },
  ),
  expects(
    "error 20 is for a read or a cas, and error 22 only for a cas; expected {type}_ok",
    (wrong, _, { type }) =>
      wrong.body.type === type && hasImpossibleError(wrong),
  ),
];

/** Checks a hint about a lost value, which has no times and no timeline. */
export const LOST_VALUE_HINT: Check = says(
  "{reply}, but a later {type} at {node} found nothing",
  (run, { reply, type, node }) =>
    run.operations.some((wrong) =>
      wrong.dest === node && wrong.body.type === type &&
      run.operations.some((other) =>
        replyText(other) === reply && provesLoss(other, wrong, run, { reply })
      )
    ),
);

/** The fact of the role "copy". */
export const COPY: Fact = {
  fact:
    "It went from one node to another, and had the key and the value of a shown operation.",
  checks: [labels("", (copy, run) => {
    // A copy may have its numbers in a string.
    const numbers: string[] = JSON.stringify(copy.plain).match(/\d+/g) ?? [];
    const hasAll = (...items: unknown[]) =>
      items.every((item) => numbers.includes(`${item}`));
    const shown = run.operations.filter(({ m }) =>
      run.marks.some((mark) => mark.m === m)
    );
    return isBetweenNodes(copy) &&
      shown.some((one) =>
        hasAll(one.body.key, leftBy(one)) ||
        stepsOf(one.reply).some(([, key, value]) =>
          [value].flat().some((item) => hasAll(key, item))
        )
      );
  })],
};

export const PROOFS = {
  "delayed": {
    fact:
      "The network has kept this message until that time, or until the end.",
    checks: [
      labels(
        "delayed until {time} s",
        (copy, _, { time }) =>
          isAt(time, copy) && Number(time) * 1000 > copy.t + 1,
      ),
      labels(
        "still in flight at the end",
        (copy, { story }) =>
          story.arrows.some(({ m }) => m === copy.m) && !isLost(copy) &&
          arrival(copy) === Infinity,
      ),
    ],
  },
  "beyond-maelstrom": {
    fact: "A reply that was found wrong is an error, or a read of null.",
    except: "that the key's other operations are linearizable",
    checks: [
      says(
        "Maelstrom's own checker would miss this wrong reply: it ignores errors and reads of null",
        (run) =>
          run.story.problems.contrast?.found.some((found) => {
            const wrong = operation(run, found.operation);
            return wrong && (!isOk(wrong) || foundBy(wrong) === "null");
          }),
      ),
    ],
  },
} satisfies Facts;
