/** The rule for a cluster that doesn't serve again after forced elections. */
import { joinWithAnd } from "../../../util/join_with_and.ts";
import type { RepeatedKind, StalledTraffic } from "../detectors/cause.ts";
import { findStalledTraffic } from "../detectors/stalled_traffic.ts";
import { at, formatType, formatValue, type Phrase, say } from "../phrases.ts";
import { mark } from "./marks.ts";
import { OBSERVATION_DEFAULTS } from "./operations.ts";
import type { Rules } from "./rule.ts";

/** Shows what the nodes keep sending. */
export const STALL_RULES: Rules<StalledTraffic> = {
  "kept-sending": {
    ...OBSERVATION_DEFAULTS,
    find: findStalledTraffic,
    // These follow a single request, and would blame whichever message came after it.
    hides: ["waiting", "silent", "undelivered"],
    sourceToShow: "stuck",
    describe: describeTraffic,
    marks: ({ kind, repeated }) =>
      repeated.flatMap(({ example, count }) =>
        mark(example, "repeated", { label: { kind, text: `one of ${count}` } })
      ),
    blame: ({ atMs }) => ({
      filter: { fromMs: atMs },
    }),
  },
};

function describeTraffic(
  { atMs, cutOff, repeated, countedFromMs, lastMs }: StalledTraffic,
): Phrase[] {
  const network = cutOff.length > 0
    ? `a partition isolated ${joinWithAnd(cutOff)}`
    : "the network was whole";
  const start = say`${network} from ${at(atMs)} on`;
  if (repeated.length > 0) {
    const counts = repeated.map(describeKind).join("; ");
    const time = cutOff.length > 0
      ? say`From ${at(countedFromMs)} to its end, among the other nodes`
      : say`After ${at(countedFromMs)}`;
    return say`${start}. ${time}, ${counts}`;
  }
  if (lastMs === undefined) return start;
  return say`${start}. The nodes sent each other their last message at ${
    at(lastMs)
  }`;
}

/** Example: 'n1 and n2 sent "append_ok" with success false 640 times'. */
function describeKind(
  { example, flags, senders, count }: RepeatedKind,
): string {
  const fields = flags.map(([name, value]) => `${name} ${formatValue(value)}`);
  const detail = fields.length > 0 ? ` with ${joinWithAnd(fields)}` : "";
  const type = formatType(example);
  return `${joinWithAnd(senders)} sent ${type}${detail} ${count} times`;
}
