/** The text of the verdict for a program that has a probe. */
import { serviceFaultOf } from "../../report/text/service_fault.ts";
import { probeAdvice } from "../../languages/runtimes.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { amount, counted, rounded } from "../amounts.ts";
import { effortLines, reasonText, stormLines } from "../reasons.ts";
import type { LeakOptions } from "../sample.ts";
import type { LeakStatement, SiteList } from "../statement.ts";
import type {
  ByLine,
  GrownSite,
  Leak,
  LeakResult,
  NoVerdict,
} from "../verdict.ts";
import { bytesOf, spanOf } from "./conclusion.ts";
import { passLines, stayText } from "./pass_words.ts";
import { lackOf } from "./rule.ts";
import {
  isAboutReplies,
  isNeverData,
  type LineSample,
  lostOf,
  type Question,
  requestsOf,
} from "./samples.ts";
import { nextStep, withoutRepeats } from "./site_words.ts";

export const TOPICS: Readonly<Record<Question, string>> = {
  lost: "lost messages",
  healthy: "a healthy cluster",
  outage: "a long outage",
  late: "late replies",
  repeated: "repeated replies",
};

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

/** The facts of a run, with its samples by question. */
interface Run extends ByLine {
  samplesOf(question: Question): LineSample[];
}

/** Returns the verdict and its evidence. Without a verdict, it returns only the evidence. */
export function lineWords(
  result: LeakResult,
  byLine: ByLine,
  workload: LeakOptions["load"],
): LeakStatement[] {
  const { verdict, library, effort } = result;
  const samples = result.samples as LineSample[];
  const run: Run = {
    ...byLine,
    samplesOf: (wanted) => samples.filter((one) => one.question === wanted),
  };
  if (verdict.verdict === "unknown") {
    if (verdict.reason === "no-probe") {
      return verdict.probeFailure
        ? []
        : [`To get one, ${probeAdvice(result.source)}.`];
    }
    return [
      ...verdict.reason === "storm" ? stormLines(verdict.storm) : [],
      ...verdict.reason === "out-of-time" ? effortLines(effort!) : [],
      ...openLines(verdict, run),
      nodesText(run),
    ];
  }
  const longestMs = Math.max(...samples.map(({ ms }) => ms));
  const waited = (ms: number, rest: string) =>
    run.isRealTime
      ? [
        `It ran in real time, and waited ${
          Math.round(ms / 1000)
        } s for deadlines${rest}.`,
      ]
      : [];
  if (verdict.verdict === "no-leak") {
    return [
      ...passLines(verdict, run, run.samplesOf("lost"), uncheckedIn(workload)),
      ...waited(longestMs, ", as nothing was left after that"),
    ];
  }
  if (run.lingering) {
    return [
      `Leak: the memory of an RPC that gets no reply stays for ${
        stayText(run.lingering)
      }, but in this workload it must be gone after ${
        workload.leakLoad.maxCallbackLifetimeMs! / 1000
      } s.`,
      { sites: run.sites },
    ];
  }
  return [
    ...leakLines(verdict, run),
    ...waited(run.deadlineMs, ": a longer one can look like a leak"),
    ...library ? [] : nextStep(run.sites),
  ];
}

function uncheckedIn(
  { unchecked = [], leakLoad }: LeakOptions["load"],
): string[] {
  const lifetimeMs = leakLoad.maxCallbackLifetimeMs;
  return lifetimeMs === undefined ? [...unchecked] : [
    ...unchecked,
    `whether callbacks are gone after ${lifetimeMs / 1000} s (use gyre test)`,
  ];
}

/** Describes the partial findings of a run without a verdict. */
function openLines({ reason }: NoVerdict, run: Run): LeakStatement[] {
  const { question, sites, cleared, samplesOf } = run;
  if (reason === "like-data") {
    return [{
      intro:
        "With loss, this memory grew more than without, and other memory less. It is a leak, or data that has arrived in another way:",
      ...sitesOf(run, "message"),
    }];
  }
  if (reason === "too-few" && question === undefined) {
    const { replies, requests } = samplesOf("healthy").at(-1)!;
    return [
      `A healthy cluster answered only ${rounded(replies)} of ${
        counted(requests, "request")
      }.`,
    ];
  }
  const lines: LeakStatement[] = [];
  const samples = question ? samplesOf(question) : [];
  const isWaiting = reason === "too-few" || reason === "out-of-time";
  const lack = isWaiting && sites.length === 0 && samples.length > 1 &&
    lackOf(samples);
  if (lack) {
    const { count, needed, areRpcs } = lack;
    const rounds = counted(
      samples.at(-1)!.rounds - samples[0]!.rounds,
      "round",
    );
    lines.push(
      `In ${rounds} with ${TOPICS[question!]}, the nodes lost only ${
        counted(count, areRpcs ? "RPC" : "message")
      }. A pass needs ${needed}.`,
    );
  }
  if (cleared.length > 0) {
    const topics = joinWithAnd(cleared.map((one) => TOPICS[one]));
    lines.push(`Nothing kept growing with ${topics}.`);
  }
  if (run.lateReplies?.hasGrown) {
    lines.push(
      "Memory grew when replies came late or twice, but that is no proof yet.",
    );
  }
  if (sites.length > 0) {
    lines.push({
      intro: `With ${
        TOPICS[question!]
      }, memory was growing, but that is no proof yet:`,
      ...sitesOf(run, undefined),
    });
  }
  return lines;
}

function leakLines(leak: Leak, run: Run): LeakStatement[] {
  const { question, entries, stuck = [] } = run;
  const limit = entries === undefined ? [] : [
    `A table with a limit above ${
      rounded(entries, 2)
    } entries would look the same.`,
  ];
  const reply = isAboutReplies(question) ? REPLY_WORDS[question] : undefined;
  const fault = serviceFaultOf(question);
  const usually = reply
    ? "In the challenges, services answer promptly and once"
    : "Maelstrom's services always answer";
  return [
    `Leak${
      leak.needsSilentService ? `, but only if a service ${fault}` : ""
    }: ${claimOf(leak, run)}.`,
    sitesOf(run, leak.per),
    question === "lost"
      ? withoutLossText(withoutRepeats(run.sites))
      : reply?.proof ?? followsText(leak, run),
    ...stuck.length > 0
      ? [{
        intro:
          "Since the loss, the nodes also wait here. A call without a timeout may hold up the others:",
        sites: stuck,
      }]
      : [],
    ...leak.needsSilentService
      ? [
        `${usually}, so this leak fails the run only with --strict.`,
      ]
      : [],
    [nodesText(run), ...limit].join(" "),
  ];
}

function nodesText({ nodes, allNodes }: Run): string {
  const ran = `The run had ${counted(nodes, "node")}`;
  if (!allNodes?.outcome) return `${ran}.`;
  return allNodes.outcome === "confirmed"
    ? `${ran}, and a run with all ${allNodes.nodes} confirmed it.`
    : `${ran}. A run with all ${allNodes.nodes} could not confirm it, as ${
      reasonText(allNodes.outcome)
    }.`;
}

function claimOf({ resource, per, each, needsLoss }: Leak, run: Run): string {
  const [first] = run.sites;
  // The size of a goroutine or a task is only a guess, but their number is known.
  const kept = resource === "bytes" && first!.unit
    ? counted(each * first!.objects / bytesOf(run.sites), first!.unit)
    : amount(resource, each);
  if (isAboutReplies(run.question)) {
    return `each ${REPLY_WORDS[run.question].event} leaves ${kept} behind`;
  }
  const [from, to] = spanOf(run.samplesOf(run.question!));
  const lost = lostOf(to, from).areRpcs
    ? "RPC that gets no reply"
    : "lost message";
  if (run.question === "lost") {
    const healed = run.silencesServices
      ? "even after the service is back"
      : "even after the network has healed";
    if (needsLoss) {
      return `once a message has got lost, each further request leaves ${kept} behind, ${healed}`;
    }
    return per === "message"
      ? `each ${lost} leaves ${kept} behind, ${healed}`
      : `each request with new data leaves ${kept} behind, with or without loss`;
  }
  const unit = per === "message"
    ? `for each ${lost}`
    : per === "request"
    ? "for each request"
    : "an hour";
  return `in ${
    TOPICS[run.question!]
  } without new data, the nodes grow by ${kept} ${unit}`;
}

/** Compares the first site with the run without loss. */
function withoutLossText([first, ...others]: readonly GrownSite[]): string {
  const { objects, bytes } = first!.withoutLoss!;
  const kept = first!.unit
    ? counted(objects, first!.unit)
    : amount("bytes", bytes);
  const where = others.length > 0 ? "at the first of these lines" : "there";
  if (bytes <= 0) return `The same run without loss kept nothing ${where}.`;
  return `The same run without loss kept ${kept} ${where}${
    isNeverData(first!) ? "" : ", which may be data, and is subtracted"
  }.`;
}

/**
 * Says whether the growth depends on requests or on time. The measurements
 * can't tell why it does.
 */
function followsText({ per }: Leak, { question, samplesOf }: Run): string {
  if (per === undefined) {
    return "The run doesn't show whether it follows requests or time.";
  }
  if (per === "request") {
    return "It follows the requests, although they add no data: it stops without them.";
  }
  if (question === "outage") {
    return "It follows the length of the outage, also without requests.";
  }
  const [from, to] = spanOf(samplesOf(question!));
  const delivered = to.delivered - from.delivered;
  return `It follows time, also without requests${
    delivered > 0
      ? `; ${counted(delivered, "message")} between the nodes arrived meanwhile`
      : ""
  }.`;
}

function sitesOf(
  { sites, question, samplesOf }: Run,
  per: Leak["per"],
): SiteList {
  const [from, to] = spanOf(samplesOf(question!));
  if (isAboutReplies(question)) {
    const replies = rounded(to.released - from.released);
    return { sites, after: `${replies} ${TOPICS[question]}` };
  }
  const lost = lostOf(to, from);
  const after = per === "request"
    ? counted(requestsOf(to, from), "request")
    : per !== "message"
    ? counted(Math.round((to.ms - from.ms) / 1000), "second")
    : counted(lost.count, lost.areRpcs ? "lost RPC" : "lost message");
  return { sites, after };
}
