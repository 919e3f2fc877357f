/**
 * The rules for tests of real programs. Programs handle pipes and ids
 * themselves, so they can make mistakes that a simulated node can't.
 */
import { excerpt } from "../../util/shorten.ts";
import type {
  AnyCause,
  ModuleCause,
  ProgramCause,
} from "../detectors/cause.ts";
import { findKeptCallback } from "../detectors/kept_callback.ts";
import { findLateInput } from "../detectors/late_input.ts";
import { findMissingType } from "../detectors/missing_type.ts";
import { findReusedId } from "../detectors/reused_id.ts";
import { findRoundedId } from "../detectors/rounding.ts";
import { findUnsyncedRead } from "../detectors/stores/unsynced_read.ts";
import { findProgramFlood } from "../detectors/storm.ts";
import { findUselessReply } from "../detectors/useless_reply.ts";
import { findMishandledCallback } from "../detectors/mishandled_callback.ts";
import { MAX_BODY_LENGTH } from "../evidence_lines.ts";
import { at, formatType, formatValue, say } from "../phrases.ts";
import { FLOOD_RULES } from "./floods.ts";
import { mark } from "./marks.ts";
import {
  blameCauseItself,
  OBSERVATION_DEFAULTS,
  OPERATION_RULES,
} from "./operations.ts";
import { RAFT_RULES } from "./raft.ts";
import { listKinds, type Rule, type Rules } from "./rule.ts";
import { STALL_RULES } from "./stall.ts";
import { STORE_RULES } from "./stores.ts";
import { VALUE_RULES } from "./values.ts";
import { weighForwardingLoop, weighStorm } from "./weigh_floods.ts";

/**
 * The rules for a user's module, the most important first. `RULES` omits those
 * of Raft, because the playground would grow by 8 kB.
 */
export const MODULE_RULES: Readonly<
  Record<ModuleCause["kind"], Rule<ModuleCause>>
> = {
  ...FLOOD_RULES,
  ...STALL_RULES,
  ...RAFT_RULES,
  ...STORE_RULES,
  ...VALUE_RULES,
  ...OPERATION_RULES,
};

/**
 * Defaults for rules about a reply that the node printed but the client
 * couldn't use.
 */
const REPLY_DEFAULTS: Omit<Rule<ProgramCause>, "describe"> = {
  ...OBSERVATION_DEFAULTS,
  find: findUselessReply,
  // The node did reply, which rules out the other explanations for a timeout.
  hides: [...listKinds(MODULE_RULES), "reused-id"],
  label: "Cause",
  holdsDespiteDelays: "always",
  marks: ({ messages: [, reply] }) => mark(reply, "reply"),
};

/**
 * Defaults for rules about risky behaviour that may not have caused a failure.
 */
const HINT_DEFAULTS = { ...OBSERVATION_DEFAULTS, label: "Hint" } as const;

const PROGRAM_RULES: Rules<ProgramCause> = {
  "kept-callback": {
    ...OBSERVATION_DEFAULTS,
    find: findKeptCallback,
    hides: [...REPLY_DEFAULTS.hides, "late-input"],
    describe(cause) {
      const { node, messages: [rpc, reply], ms: ageMs } = cause;
      return [
        `the RPC with the 'msg_id' ${formatValue(rpc.body.msg_id)} `,
        reply ? "was answered" : "got no reply",
        `, and ${node} still counted ${describeCallback(cause)} `,
        ...say`${at(ageMs)} after sending it`,
      ];
    },
    marks(cause) {
      const label = {
        kind: cause.kind,
        text: `${describeCallback(cause)} stays`,
      };
      return mark(cause.messages[0], "kept", { label });
    },
  },
  "mishandled-callback": {
    ...OBSERVATION_DEFAULTS,
    find: findMishandledCallback,
    hides: [...REPLY_DEFAULTS.hides, "late-input"],
    sourceToShow: "senders",
    describe({ node, messages: [rpc, reply] }) {
      const name = `the RPC with the 'msg_id' ${formatValue(rpc.body.msg_id)}`;
      if (reply === undefined) return [`${name} got no reply`];
      const delay = at(reply.sentMs - rpc.sentMs);
      return say`${name} got ${
        formatType(reply)
      } ${delay} after ${node} sent it`;
    },
    marks({ kind, messages: [rpc, reply] }) {
      const label = { kind, text: "the RPC of that callback" };
      return [...mark(rpc, "evidence", { label }), ...mark(reply, "evidence")];
    },
    // A replay shows only messages, and those were correct.
    blame: blameCauseItself,
  },
  "wrong-id": {
    ...REPLY_DEFAULTS,
    remedy: { kind: "copy-msg-id" },
    describe({ node, messages: [request, reply] }) {
      const { in_reply_to: inReplyTo } = reply.body;
      return [
        `${node}'s reply to ${formatType(request)} has `,
        inReplyTo === undefined
          ? "no 'in_reply_to'"
          : `the 'in_reply_to' ${formatValue(inReplyTo)}`,
        `, but the request's 'msg_id' is ${request.body.msg_id}`,
      ];
    },
  },
  "wrong-address": {
    ...REPLY_DEFAULTS,
    remedy: { kind: "swap-addresses" },
    describe: ({ node, messages: [request, reply] }) => [
      `${node}'s reply to ${request.src} has `,
      `the 'src' ${reply.src} and the 'dest' ${reply.dest}`,
    ],
  },
  "no-line-break": {
    ...REPLY_DEFAULTS,
    describe({ node, text }) {
      const start = excerpt(text, 0, MAX_BODY_LENGTH);
      return say`${node} printed no line break after ${start}`;
    },
  },
  "buffered": {
    ...REPLY_DEFAULTS,
    remedy: { kind: "answer-at-once" },
    holdsDespiteDelays: "never",
    describe({ node, messages: [request] }) {
      const type = formatType(request);
      return say`${node} printed its reply to ${type} only when its input was closed`;
    },
  },
  "slow": {
    ...REPLY_DEFAULTS,
    // Keep reporting floods, because a flood may be why the reply was slow.
    hides: REPLY_DEFAULTS.hides.filter((kind) => !(kind in FLOOD_RULES)),
    holdsDespiteDelays: "never",
    showsSlowReply: true,
    describe: ({ node, ms: delayMs, messages: [request] }) =>
      say`${node} replied to ${formatType(request)} only after ${at(delayMs)}`,
    blame: blameCauseItself,
  },
  "late-input": {
    ...OBSERVATION_DEFAULTS,
    find(subject) {
      const hasFailed = subject.problem.kind !== undefined;
      return hasFailed ? findLateInput(subject) : undefined;
    },
    // Unread messages from peers also explain why a counter node returns only
    // the sum of its own additions.
    hides: ["no-messages"],
    describe: ({ node, atMs, ms: delayMs, messages: [request] }) => [
      `${node} acted on a line only when the next one came: `,
      ...say`it got ${formatType(request)} at ${at(atMs)}, `,
      ...say`and replied ${at(delayMs)} later, right after its next input`,
    ],
    marks: REPLY_DEFAULTS.marks,
    blame: blameCauseItself,
  },
  "no-type": {
    ...OBSERVATION_DEFAULTS,
    remedy: { kind: "add-type" },
    find: findMissingType,
    label: "Cause",
    describe: ({ node, messages: [untyped] }) =>
      say`${untyped.src} sent ${node} a message without 'type'`,
  },
  "rounded-id": {
    ...HINT_DEFAULTS,
    find: findRoundedId,
    pitfall: "rounding",
    describe: () =>
      say`The ids above ${Number.MAX_SAFE_INTEGER} have only the digits of a float, so they seem to be rounded`,
  },
  "unsynced-read": {
    ...HINT_DEFAULTS,
    remedy: { kind: "sync" },
    find: findUnsyncedRead,
    describe: ({ node, messages: [read] }) => [
      `${node}'s final read was correct, but it only read `,
      `${formatValue(read.body["key"])}, which another node had written`,
    ],
  },
  "reused-id": {
    ...HINT_DEFAULTS,
    remedy: { kind: "new-msg-id" },
    find: findReusedId,
    describe: ({ node, messages: [request] }) => [
      `${node} gave different requests to ${request.dest} `,
      `the same 'msg_id', ${request.body.msg_id}`,
    ],
  },
};

/** The rule for every kind of cause, the most important first. */
export const ALL_RULES: Readonly<Record<AnyCause["kind"], Rule>> = {
  // "circle" is the stored name of a forwarding loop.
  circle: {
    ...FLOOD_RULES.circle,
    find: findProgramFlood,
    weigh: weighForwardingLoop,
  },
  storm: { ...FLOOD_RULES.storm, find: findProgramFlood, weigh: weighStorm },
  ...PROGRAM_RULES,
  ...STALL_RULES,
  ...RAFT_RULES,
  ...STORE_RULES,
  ...VALUE_RULES,
  ...OPERATION_RULES,
};

function describeCallback({ isCertain }: { isCertain: boolean }): string {
  return isCertain ? "its callback" : "its callback, or an earlier one,";
}
