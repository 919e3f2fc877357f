/** Phrases that the texts of several verdicts of `gyre leaks` share. */
import { counted, rounded } from "../../amounts.ts";
import { reasonText } from "../../reasons.ts";
import type { SiteList } from "../../statement.ts";
import type { ByLine, GrownSite, Leak, Lingering } from "../../verdict.ts";
import { isAboutReplies, type Question } from "../questions.ts";
import { countLost, countRequests, type Span } from "../samples.ts";

/** The name of the conditions under which each question of the check runs. */
export const TOPICS: Readonly<Record<Question, string>> = {
  lost: "lost messages",
  healthy: "a healthy cluster",
  outage: "a long outage",
  late: "late replies",
  repeated: "repeated replies",
};

/**
 * The part of a check that a verdict shows: one question, its growing sites
 * (places that hold memory), and the samples between which they grew.
 */
export interface Shown {
  question: Question;
  sites: readonly GrownSite[];
  span: Span;
}

/** Returns the sites, with the events during which they have grown. */
export function listSites(
  { question, sites, span }: Shown,
  per: Leak["per"],
): SiteList {
  return { sites, after: describeEvents(question, span, per) };
}

function describeEvents(
  question: Question,
  span: Span,
  per: Leak["per"],
): string {
  const { from, to } = span;
  if (isAboutReplies(question)) {
    return `${rounded(to.released - from.released)} ${TOPICS[question]}`;
  }
  if (per === "request") return counted(countRequests(span), "request");
  if (per === "message") {
    const { count, areRpcs } = countLost(span);
    return counted(count, areRpcs ? "lost RPC" : "lost message");
  }
  return counted(Math.round((to.ms - from.ms) / 1000), "second");
}

/** Says how many nodes ran, and whether the full cluster confirmed the leak. */
export function describeNodes({ nodes, allNodes }: ByLine): string {
  const ran = `The run had ${counted(nodes, "node")}`;
  if (!allNodes?.outcome) return `${ran}.`;
  if (allNodes.outcome === "confirmed") {
    return `${ran}, and a run with all ${allNodes.nodes} confirmed it.`;
  }
  const reason = reasonText(allNodes.outcome);
  return `${ran}. A run with all ${allNodes.nodes} could not confirm it, as ${reason}.`;
}

/**
 * Formats how long memory is kept. A sampling probe, which counts no objects,
 * is less precise, so its result gets only one significant digit.
 */
export function describeStay({ stayMs, sites: [first] }: Lingering): string {
  const digits = first.objects > 0 ? 2 : 1;
  return `about ${rounded(stayMs / 1000, digits)} s`;
}
