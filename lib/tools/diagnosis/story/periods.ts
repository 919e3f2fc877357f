/** Selects the faults, waits and errors among the marked messages. */
import {
  isBetweenNodes,
  type TracedMessage,
} from "../../../testing/explain/messages/message.ts";
import type { TestResult } from "../../runner/result.ts";
import type { Period } from "./story.ts";
import { endsOf } from "../selection.ts";
import { plainFaults } from "../../runner/trace.ts";
import { plural } from "../../../util/plural.ts";
import { STACK_RULES } from "../stacks/rules.ts";
import type { Fault } from "../../../testing/trace/fault.ts";
import { faultText, plainText, rejectionText } from "../words/event_words.ts";

/** The largest number of faults in a diagram. */
const MAX_FAULTS = 3;

type Messages = readonly TracedMessage[];

export function periodsOf(result: TestResult, messages: Messages): Period[] {
  const lanes = endsOf(messages);
  const faults = faultsAmong(plainFaults(result.causedFaults), messages)
    .flatMap((fault) => faultPeriod(fault, lanes) ?? []);
  const [next, ...later] = faults.splice(MAX_FAULTS);
  if (next) {
    const text = `from here on, ${plural(later.length + 1, "fault")} not drawn`;
    faults.push({ kind: "fault", fromMs: next.fromMs, text, isMoment: true });
  }
  return [
    ...faults,
    ...STACK_RULES.flatMap((rule) => rule.periods?.(result, messages) ?? []),
    ...rejectionPeriods(result),
  ].filter(({ node }) => node === undefined || lanes.includes(node));
}

/** Returns the faults of the shown nodes, and those of the network during a shown message. */
function faultsAmong(faults: readonly Fault[], messages: Messages): Fault[] {
  const lanes = endsOf(messages);
  const [firstMs, lastMs] = [messages[0]!.sentMs, messages.at(-1)!.sentMs];
  // With latency, a partition can begin while a message is in flight.
  const cut = messages.filter(({ lost }) => lost === "partition");
  const cutters = cut.map(({ src, dest, sentMs }) =>
    faults.find((fault) =>
      fault.kind === "partition" && sentMs <= fault.until &&
      fault.drops?.[dest]?.includes(src)
    )
  );
  return faults.filter((fault) => {
    const { at, until } = fault;
    if ("node" in fault) {
      return lanes.includes(fault.node) && at <= lastMs && firstMs <= until;
    }
    return cutters.includes(fault) ||
      messages.some((one) =>
        isBetweenNodes(one) && at <= one.sentMs && one.sentMs <= until
      );
  });
}

/** Describes a fault as far as it concerns the shown nodes, if it does. */
function faultPeriod(
  fault: Fault,
  lanes: readonly string[],
): Period | undefined {
  const { kind, at: fromMs, until } = fault;
  const node = "node" in fault ? fault.node : undefined;
  const text = kind === "crash" ? `${node} restarts` : `the ${kind} ends`;
  const end = until < Infinity ? { atMs: until, text } : undefined;
  const period = { kind: "fault", fromMs, end, node } as const;
  if (kind === "crash") return { ...period, text: `Gyre kills ${node}` };
  if (kind !== "partition") return { ...period, text: faultText(fault) };
  const links = Object.entries(fault.drops ?? {})
    .map(([dest, from]) =>
      [dest, from.filter((id) => lanes.includes(id))] as const
    )
    .filter(([dest, from]) => lanes.includes(dest) && from.length > 0);
  if (links.length === 0) return undefined;
  const drops = Object.fromEntries(links);
  return { ...period, text: faultText({ ...fault, drops }), drops };
}

function rejectionPeriods({ rejections: [first] }: TestResult): Period[] {
  if (first?.atUs === undefined) return [];
  const { nodes: [node], line, atUs } = first;
  const text = plainText(rejectionText(node, line));
  return [{ kind: "error", fromMs: atUs / 1000, node, text, isMoment: true }];
}
