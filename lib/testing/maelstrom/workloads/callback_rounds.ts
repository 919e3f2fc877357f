/**
 * The requests that follow a test of the callback exercise if a call is still missing.
 * It may only be late, or its line may wait in a buffer. But once Gyre has evidence on
 * a later RPC, the witness, it would have seen that call.
 */
import { CALL_DELAY_MS } from "../../checkers/callback_calls.ts";
import { MAX_LIFETIME_MS } from "../../checkers/callback_counts.ts";
import { MIN_UNLOGGED } from "../../checkers/callback_evidence.ts";
import { isFromCheck } from "../../checkers/check_name.ts";
import type { Finding, Operation } from "../../checkers/history.ts";
import type { EvidenceStep } from "../built_in.ts";
import type { CallbackTarget } from "./callback_target.ts";

/** The wait for a call that is about to happen, or for its line in the log. */
const LOG_DELAY_MS = 250;

/** The parts of a running test that the rounds need. */
export interface CallbackTest {
  target: Pick<CallbackTarget, "plan">;
  /** Checks the history so far. */
  check(): Finding[];
  /** Creates the operation that makes a node send an RPC. */
  fire(index: number): Operation;
  /** Extends a wait by the extra time that the nodes get. */
  withTolerance(ms: number): number;
}

/** Yields the steps of up to three rounds, until the calls are all seen or one is proven missing. */
export function* seekCalls(test: CallbackTest): Iterable<EvidenceStep> {
  for (const round of [awaitLog, sendWitness, sendSeveral]) {
    const findings = test.check();
    if (findings.some(({ outcome }) => outcome === "fail")) return;
    const nodes = findings
      .filter((one) => isFromCheck(one, "unlogged-calls", "awaited-calls"))
      .flatMap(({ nodes = [] }) => nodes);
    if (nodes.length === 0) return;
    yield* round(test, nodes);
  }
}

function awaitLog(): EvidenceStep[] {
  return [LOG_DELAY_MS];
}

function sendWitness(test: CallbackTest, nodes: string[]): EvidenceStep[] {
  return [
    test.withTolerance(CALL_DELAY_MS),
    ...fireAll(test, nodes, { isAnswered: true }),
    LOG_DELAY_MS,
  ];
}

/** Adds enough RPCs of each outcome to tell a missing call from a dropped line. */
function sendSeveral(test: CallbackTest, nodes: string[]): EvidenceStep[] {
  const several = nodes.flatMap((node) => Array(MIN_UNLOGGED).fill(node));
  return [
    ...fireAll(test, several, { isAnswered: false }),
    ...fireAll(test, several, { isAnswered: true }),
    test.withTolerance(MAX_LIFETIME_MS),
    ...nodes.map((node) => ({ node, create: () => ({ f: "pending" }) })),
    ...sendWitness(test, nodes),
  ];
}

function fireAll(
  { target, fire }: CallbackTest,
  nodes: string[],
  outcome: { isAnswered: boolean },
): EvidenceStep[] {
  function create(index: number): Operation {
    target.plan(index, outcome);
    return fire(index);
  }
  return nodes.map((node) => ({ node, create }));
}
