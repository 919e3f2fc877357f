/** The mistakes of programs that handle pipes and ids themselves. Gyre's node can't make them. */
import type { AnyCause, Cause, ProgramCause } from "../detectors/cause.ts";
import { lateInput } from "../detectors/late_input.ts";
import {
  floodOf,
  keptCallback,
  missingType,
  reusedId,
  roundedId,
  unsyncedRead,
  uselessReply,
} from "../detectors/programs.ts";
import { MAX_BODY } from "../evidence_lines.ts";
import { at, say, shown, typeText } from "../phrases.ts";
import { FLOOD_RULES, WEIGH } from "./floods.ts";
import { FACT, OPERATION_RULES } from "./operations.ts";
import { mark, type Rule, type Rules } from "./rule.ts";
import { RULES } from "./rules.ts";
import { STORE_RULES } from "./stores.ts";
import { VALUE_RULES } from "./values.ts";
import { excerpt } from "../../../util/shorten.ts";

/** The node did reply, so no other reason for the missing reply counts. */
const REPLY: Omit<Rule, "words"> = {
  ...FACT,
  find: uselessReply,
  hides: [...Object.keys(RULES) as Cause["kind"][], "reused-id"],
  label: "Cause",
  proves: "always",
  marks: ({ messages: [, reply] }) => mark(reply, "reply"),
};

const RISK = { ...FACT, label: "Hint" } as const;

const PROGRAM_RULES: Rules<ProgramCause> = {
  "kept-callback": {
    ...FACT,
    find: keptCallback,
    hides: [...REPLY.hides, "late-input"],
    words: ({ node, messages: [rpc, reply], ms, isCertain }) => [
      `the RPC with the 'msg_id' ${shown(rpc!.body.msg_id)} `,
      reply ? "was answered" : "got no reply",
      `, and ${node} still counted ${callbackText(isCertain)} `,
      ...say`${at(ms)} after sending it`,
    ],
    marks: ({ kind, messages: [rpc], isCertain }) =>
      mark(rpc, "kept", {
        label: { kind, text: `${callbackText(isCertain)} stays` },
      }),
  },
  "wrong-id": {
    ...REPLY,
    remedy: { kind: "copy-msg-id" },
    words({ node, messages: [request, reply] }) {
      const { in_reply_to: id } = reply!.body;
      return [
        `${node}'s reply to ${typeText(request)} has `,
        id === undefined
          ? "no 'in_reply_to'"
          : `the 'in_reply_to' ${shown(id)}`,
        `, but the request's 'msg_id' is ${request!.body.msg_id}`,
      ];
    },
  },
  "wrong-address": {
    ...REPLY,
    remedy: { kind: "swap-addresses" },
    words: ({ node, messages: [request, reply] }) => [
      `${node}'s reply to ${request!.src} has `,
      `the 'src' ${reply!.src} and the 'dest' ${reply!.dest}`,
    ],
  },
  "no-line-break": {
    ...REPLY,
    words: ({ node, text }) =>
      say`${node} printed no line break after ${excerpt(text, 0, MAX_BODY)}`,
  },
  "buffered": {
    ...REPLY,
    remedy: { kind: "answer-at-once" },
    proves: "never",
    words: ({ node, messages: [request] }) =>
      say`${node} printed its reply to ${
        typeText(request)
      } only when its input was closed`,
  },
  "slow": {
    ...REPLY,
    hides: REPLY.hides.filter((kind) => !(kind in FLOOD_RULES)),
    proves: "never",
    words: ({ node, ms, messages: [request] }) =>
      say`${node} replied to ${typeText(request)} only after ${at(ms)}`,
    blame: () => ({}),
  },
  "late-input": {
    ...FACT,
    find: (subject) => subject.problem.kind && lateInput(subject),
    // A node that doesn't read its input returns its own sum, too.
    hides: ["no-messages"],
    words: ({ node, atMs, ms, messages: [request] }) => [
      `${node} acted on a line only when the next one came: `,
      ...say`it got ${typeText(request)} at ${at(atMs)}, `,
      ...say`and replied ${at(ms)} later, right after its next input`,
    ],
    marks: REPLY.marks,
    blame: () => ({}),
  },
  "no-type": {
    ...FACT,
    remedy: { kind: "add-type" },
    find: missingType,
    label: "Cause",
    words: ({ node, messages: [last] }) =>
      say`${last!.src} sent ${node} a message without 'type'`,
  },
  "rounded-id": {
    ...RISK,
    find: roundedId,
    pitfall: "rounding",
    words: () =>
      say`The ids above ${Number.MAX_SAFE_INTEGER} have only the digits of a float, so they seem to be rounded`,
  },
  "unsynced-read": {
    ...RISK,
    remedy: { kind: "sync" },
    find: unsyncedRead,
    words: ({ node, messages: [read] }) => [
      `${node}'s final read was correct, but it only read `,
      `${shown(read!.body["key"])}, which another node had written`,
    ],
  },
  "reused-id": {
    ...RISK,
    remedy: { kind: "new-msg-id" },
    find: reusedId,
    words: ({ node, messages: [request] }) => [
      `${node} gave different requests to ${request!.dest} `,
      `the same 'msg_id', ${request!.body.msg_id}`,
    ],
  },
};

/** The rules for programs, which need their own search for circles. */
export const ALL_RULES: Readonly<Record<AnyCause["kind"], Rule>> = {
  circle: { ...FLOOD_RULES.circle, find: floodOf, weigh: WEIGH.circle },
  storm: { ...FLOOD_RULES.storm, find: floodOf, weigh: WEIGH.storm },
  ...PROGRAM_RULES,
  ...STORE_RULES,
  ...VALUE_RULES,
  ...OPERATION_RULES,
};

function callbackText(isCertain: boolean): string {
  return isCertain ? "its callback" : "its callback, or an earlier one,";
}
