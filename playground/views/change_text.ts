/** Describes the user's changes to a run. */
import { stringifyJson } from "../../lib/util/json.ts";
import type {
  ClockIntervention,
  Intervention,
  Operation,
} from "../../lib/testing/sim/mod.ts";
import { formatMs } from "../page/format_ms.ts";
import { textFrame } from "../page/model.ts";

/** Keeps the nodes of a group on one line. */
const NO_BREAK_SPACE = "\u00a0";

/** Formats the moment of an intervention. */
export function describeMoment({ atMs, step = 0 }: Intervention): string {
  return atMs === undefined ? `step ${step}` : formatMs(atMs);
}

/**
 * Describes an intervention.
 *
 * @param message A description of the affected message, if that is known yet.
 */
export function describeChange(
  change: Intervention,
  message: string | undefined,
): string {
  switch (change.kind) {
    case "drop":
    case "deliver":
    case "delay":
    case "duplicate": {
      const subject = message ?? `message ${change.message}`;
      const delay = change.kind === "delay" ? ` by ${change.ms ?? 0} ms` : "";
      return `${change.kind} ${subject}${delay}`;
    }
    case "cut":
    case "mend": {
      const connector = change.oneWay ? "→" : "–";
      return `${change.kind} ${change.src} ${connector} ${change.dest}`;
    }
    case "partition":
      return describePartition(change.groups);
    case "slow":
      return change.messageMs === 0
        ? `${change.node} at full speed`
        : `slow ${change.node}: ${change.messageMs} ms per message`;
    case "clock":
      return describeClocks(change);
    case "send": {
      const body = stringifyJson(change.body);
      return `${change.src} sends ${change.dest} ${body}`;
    }
    case "ask": {
      const request = describeOperation(change.operation);
      return `${change.client} asks ${change.node}: ${request}`;
    }
    default:
      return `${change.kind} ${change.node}`;
  }
}

/**
 * Describes a partition. Nodes that are in none of the groups form a further
 * group.
 */
function describePartition(groups: readonly (readonly string[])[]): string {
  const nodeIds = textFrame.value?.nodes.map(({ id }) => id) ?? [];
  const listed = groups.flat();
  const others = nodeIds.filter((id) => !listed.includes(id));
  const all = others.length === 0 ? groups : [...groups, others];
  if (all.length === 1) return "connect all nodes";
  const labels = all.map((group) => group.join(`,${NO_BREAK_SPACE}`));
  return `partition: ${labels.join(" | ")}`;
}

function describeOperation({ f, key, value }: Operation): string {
  const parts: string[] = [];
  if (key !== undefined) parts.push(`key ${stringifyJson(key)}`);
  if (value !== undefined) parts.push(stringifyJson(value));
  return `${f} ${parts.join(", ")}`.trim();
}

function describeClocks(
  { node, rate = 1, wallOffsetMs = 0 }: ClockIntervention,
): string {
  const parts: string[] = [];
  if (rate !== 1) parts.push(`clock rate of ${node}: × ${rate}`);
  if (wallOffsetMs !== 0) {
    const seconds = Math.abs(wallOffsetMs) / 1000;
    const direction = wallOffsetMs > 0 ? "ahead" : "behind";
    parts.push(`wall clock of ${node}: ${seconds} s ${direction}`);
  }
  return parts.join(", ") || `clocks of ${node}: right`;
}
