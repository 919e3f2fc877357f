/** The causes that lie in a node's use of a key-value store. */
import { canonical } from "../../../util/canonical.ts";
import type { StoreCause, ValueCause } from "../detectors/cause.ts";
import { Stores } from "../detectors/stores.ts";
import {
  at,
  errorText,
  MAX_WORD,
  type Phrase,
  say,
  shown,
} from "../phrases.ts";
import {
  exchangeOf,
  mark,
  operationMarks,
  type Rule,
  type Rules,
} from "./rule.ts";
import { VALUE_RULES } from "./values.ts";
import type { Label } from "../pointers.ts";

const STORE: Omit<Rule<StoreCause>, "words" | "marks"> = {
  find: (subject) => new Stores(subject).causes(),
  hides: [...Object.keys(VALUE_RULES) as ValueCause["kind"][], "no-messages"],
  label: "Cause",
  code: "unused",
  proves: "always",
  outranksError: "always",
  blame({ messages }, { table }) {
    const { key } = messages[0]!.body;
    const times = messages.flatMap(exchangeOf).map((m) => table.at(m)!.sentMs);
    const filter = {
      key: typeof key === "string" ? key : canonical(key),
      fromMs: Math.min(...times),
      toMs: Math.max(...times),
    };
    return { symptom: { kind: "messages" }, filter };
  },
};

export const STORE_RULES: Rules<StoreCause> = {
  "overwrite": {
    ...STORE,
    words(cause) {
      const { node, messages: [own, other, basis], latest, crash } = cause;
      const { read, key, time, newest } = termsOf(cause);
      const writer = latest!.writer === node && !crash
        ? "another of its requests"
        : latest!.writer;
      const value = shown(own!.body[own!.body.type === "cas" ? "to" : "value"]);
      const end =
        say`stored ${newest} in ${key}. At ${time}, ${node} overwrote that with ${value}`;
      if (cause.seen === undefined && basis === undefined) {
        const when = crash ? " after its crash" : "";
        return say`${writer} ${end} without reading it${when}`;
      }
      return basis && basis.m > other!.reply!
        ? say`${read}, although ${writer} had ${end}`
        : say`${read}, then ${writer} ${end}`;
    },
    marks: accessMarks(({ kind }, newest) => ({
      request: { kind, text: `overwrites ${newest}` },
    })),
  },
  "ignored-conflict": {
    ...STORE,
    words(cause) {
      const { key, time } = termsOf(cause);
      const error = errorText(cause.messages[1]!);
      return say`${cause.node}'s cas of ${key} got ${error} at ${time}, but ${cause.node} acknowledged the addition`;
    },
    marks: accessMarks(({ kind }) => ({
      reply: { kind, text: "the cas failed" },
    })),
  },
  "null-stored": {
    ...STORE,
    words(cause) {
      const { key, time } = termsOf(cause);
      return say`${cause.node} stored no number in ${key} at ${time}`;
    },
    marks: accessMarks(() => ({})),
  },
  "stale-read": {
    ...STORE,
    code: "senders",
    words(cause) {
      const { read, key, time, newest } = termsOf(cause);
      const { writer } = cause.latest!;
      return say`${read} from ${key} at ${time}, although ${writer} had stored ${newest}`;
    },
    marks: accessMarks(({ kind }, newest) => ({
      reply: { kind, text: `stale: the value was ${newest}` },
    })),
  },
};

function termsOf(
  { node, seen, latest, atMs, messages: [request] }: StoreCause,
): Record<"read" | "key" | "time" | "newest", Phrase> {
  return {
    read: `${node} read ${seen === undefined ? "no value" : shown(seen)}`,
    key: `key ${shown(request!.body["key"])} of ${request!.dest}`,
    time: at(atMs),
    newest: shown(latest?.value),
  };
}

/** @param labelsOf Labels the wrong request or its reply, given the key's newest value. */
function accessMarks<C extends StoreCause>(
  labelsOf: (cause: C, newest: string) => { request?: Label; reply?: Label },
): Rule<C>["marks"] {
  return (cause, subject) => {
    const { messages: [access, other], latest, operations } = cause;
    const { request, reply } = labelsOf(cause, shown(latest?.value, MAX_WORD));
    return [
      ...mark(access, "access", { label: request }),
      ...mark(subject.table.at(access!.reply), "evidence", { label: reply }),
      ...cause.kind === "overwrite" ? mark(other, "write") : [],
      ...operationMarks({
        ...subject,
        operations: operations ?? subject.operations,
      }),
    ];
  };
}
