/**
 * Writes the text of a leak that was found by probes, which report the memory
 * of each site (usually a source line).
 */
import { describeServiceFault } from "../../../report/text/service_fault.ts";
import { amount, counted, rounded } from "../../amounts.ts";
import type { LeakStatement, LeakText } from "../../statement.ts";
import type { ByLine, GrownSite, Leak } from "../../verdict.ts";
import { totalBytes } from "../grown_sites.ts";
import { isAboutReplies } from "../questions.ts";
import { countLost, isNeverData } from "../samples.ts";
import { describeNodes, listSites, type Shown, TOPICS } from "./facts.ts";
import { withoutRepeats } from "./sites.ts";

const REPLY_WORDS = {
  late: {
    event: "reply that arrives late",
    proof:
      "Late replies cause it: this memory didn't grow like that when the replies came in time, or never.",
  },
  repeated: {
    event: "reply that arrives a second time",
    proof:
      "Repeated replies cause it: this memory didn't grow like that when each reply came once.",
  },
} as const;

/** Returns the headline of a leak, and the sites and evidence below it. */
export function describeLeak(leak: Leak, run: ByLine, shown: Shown): LeakText {
  const { stuck = [] } = run;
  const statements: LeakStatement[] = [
    listSites(shown, leak.per),
    describeProof(leak, shown),
  ];
  if (stuck.length > 0) {
    statements.push({
      intro:
        "Since the loss, the nodes also wait here. A call without a timeout may hold up the others:",
      sites: stuck,
    });
  }
  if (leak.needsSilentService) statements.push(explainStrictOnly(shown));
  statements.push(describeExtent(run));
  const label = leak.needsSilentService
    ? `Leak, but only if a service ${describeServiceFault(shown.question)}`
    : "Leak";
  return {
    headline: `${label}: ${describeClaim(leak, run, shown)}.`,
    statements,
  };
}

/** Says why a leak that needs a faulty service passes by default. */
function explainStrictOnly({ question }: Shown): string {
  const usually = isAboutReplies(question)
    ? "In the challenges, services answer promptly and once"
    : "Maelstrom's services always answer";
  return `${usually}, so this leak fails the run only with --strict.`;
}

/**
 * Says how large the run was, and which limit of a table it therefore can't
 * rule out.
 */
function describeExtent(run: ByLine): string {
  if (run.entries === undefined) return describeNodes(run);
  const entries = rounded(run.entries, 2);
  const limit =
    `A table with a limit above ${entries} entries would look the same.`;
  return `${describeNodes(run)} ${limit}`;
}

/** Says how much leaks, and on which occasion. */
function describeClaim(
  leak: Leak,
  { silencesServices }: ByLine,
  shown: Shown,
): string {
  const { question, span, sites } = shown;
  const kept = describeAmount(leak, sites);
  if (isAboutReplies(question)) {
    return `each ${REPLY_WORDS[question].event} leaves ${kept} behind`;
  }
  const lost = countLost(span).areRpcs
    ? "RPC that gets no reply"
    : "lost message";
  if (question !== "lost") {
    const units = {
      message: `for each ${lost}`,
      request: "for each request",
      hour: "an hour",
    };
    const growth = `${kept} ${units[leak.per ?? "hour"]}`;
    const topic = TOPICS[question];
    return `in ${topic} without new data, the nodes grow by ${growth}`;
  }
  const healed = silencesServices
    ? "even after the service is back"
    : "even after the network has healed";
  if (leak.needsLoss) {
    return `once a message has got lost, each further request leaves ${kept} behind, ${healed}`;
  }
  if (leak.per === "message") {
    return `each ${lost} leaves ${kept} behind, ${healed}`;
  }
  return `each request with new data leaves ${kept} behind, with or without loss`;
}

/**
 * Formats the amount that leaks per event. Goroutines and tasks are counted,
 * because their size in bytes is only a guess.
 */
function describeAmount(
  { resource, each }: Leak,
  sites: readonly GrownSite[],
): string {
  const [first] = sites;
  if (resource !== "bytes" || !first?.unit) return amount(resource, each);
  // `each` is in the bytes of all sites. Convert it to the first site's objects.
  const objectsEach = each * first.objects / totalBytes(sites);
  return counted(objectsEach, first.unit);
}

function describeProof(leak: Leak, shown: Shown): string {
  const { question, sites } = shown;
  if (isAboutReplies(question)) return REPLY_WORDS[question].proof;
  if (question === "lost") return compareWithoutLoss(withoutRepeats(sites));
  return describeDriver(leak, shown);
}

/** Compares the first site with the run without loss. */
function compareWithoutLoss([first, ...others]: readonly GrownSite[]): string {
  const place = others.length > 0 ? "at the first of these lines" : "there";
  if (!first?.withoutLoss || first.withoutLoss.bytes <= 0) {
    return `The same run without loss kept nothing ${place}.`;
  }
  const { objects, bytes } = first.withoutLoss;
  const kept = first.unit
    ? counted(objects, first.unit)
    : amount("bytes", bytes);
  const remark = isNeverData(first)
    ? ""
    : ", which may be data, and is subtracted";
  return `The same run without loss kept ${kept} ${place}${remark}.`;
}

/**
 * Says whether the growth depends on requests or on time. The measurements
 * can't tell why it does.
 */
function describeDriver({ per }: Leak, { question, span }: Shown): string {
  if (per === undefined) {
    return "The run doesn't show whether it follows requests or time.";
  }
  if (per === "request") {
    return "It follows the requests, although they add no data: it stops without them.";
  }
  if (question === "outage") {
    return "It follows the length of the outage, also without requests.";
  }
  const delivered = span.to.delivered - span.from.delivered;
  if (delivered === 0) return "It follows time, also without requests.";
  const messages = counted(delivered, "message");
  return `It follows time, also without requests; ${messages} between the nodes arrived meanwhile.`;
}
