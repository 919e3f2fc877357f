/** The evidence of a run with probes. */
import { probedLanguages } from "../../runtimes/runtimes.ts";
import { listed } from "../../util/listed.ts";
import { amount, counted, rounded } from "../amounts.ts";
import type {
  ByLine,
  GrownSite,
  Leak,
  LeakResult,
  NoLeak,
} from "../verdict.ts";
import { spanOf } from "./conclusion.ts";
import { type LineSample, type Question, QUESTIONS } from "./rule.ts";
import { nextStep, siteTable } from "./site_words.ts";

export const TOPICS: Readonly<Record<Question, string>> = {
  lost: "lost messages",
  healthy: "a healthy cluster",
  outage: "a long outage",
};

/** Returns the verdict and its evidence. Without a verdict, it returns only the evidence. */
export function lineWords(result: LeakResult, byLine: ByLine): string[] {
  const { verdict } = result;
  const { question, sites, cleared, deadlineMs, isRealTime } = byLine;
  const samplesOf = (wanted?: Question) =>
    (result.samples as LineSample[]).filter((one) => one.question === wanted);
  const longest = Math.max(0, ...result.samples.map(({ ms }) => ms));
  const waited = !isRealTime ? [] : [
    verdict.verdict === "leak"
      ? `It ran in real time, and waited ${
        Math.round(Math.min(deadlineMs, longest) / 1000)
      } s for deadlines: a longer one can look like a leak.`
      : `It ran in real time, and waited ${
        Math.round(longest / 1000)
      } s for deadlines, as nothing was left after that.`,
  ];
  if (verdict.verdict === "no-leak") {
    return [...passLines(verdict, byLine, samplesOf), ...waited];
  }
  if (verdict.verdict === "leak") {
    const samples = samplesOf(question);
    return [
      `Leak: ${claimOf(verdict, question!, samples)}.`,
      ...siteLines(sites, samples, verdict.per),
      ...result.library
        ? []
        : [followsText(verdict, question!, samples), ...nextStep(sites)],
      ...waited,
    ];
  }
  if (verdict.reason === "no-probe") {
    return [`To get one, ${probedLanguages()}.`];
  }
  if (verdict.reason === "too-few") {
    const { replies, requests } = samplesOf("healthy").at(-1)!;
    return [
      `A healthy cluster answered only ${rounded(replies)} of ${
        counted(requests, "request")
      }. gyre test shows why.`,
    ];
  }
  const clear = listed(cleared.map((one) => TOPICS[one]));
  return [
    ...cleared.length > 0 ? [`Nothing kept growing with ${clear}.`] : [],
    ...sites.length === 0 ? [] : [
      `With ${
        TOPICS[question!]
      }, memory was growing, but that is no proof yet:`,
      ...siteLines(sites, samplesOf(question), undefined),
    ],
  ];
}

function passLines(
  { messages, smallestLeak }: NoLeak,
  { nodes, cleared }: ByLine,
  samplesOf: (question: Question) => LineSample[],
): string[] {
  const loses = samplesOf("lost").some(({ unanswered }) => unanswered > 0);
  const reason = cleared.length < QUESTIONS.length
    ? "there is only one node"
    : "the nodes sent each other nothing";
  const requests = counted(samplesOf("healthy").at(-1)!.requests, "request");
  return [
    loses
      ? `No leak: nothing remained of ${
        counted(messages, "lost message")
      } (less than ${
        counted(smallestLeak, "byte")
      } each), and nothing kept growing in ${
        nodes === 1 ? "the node" : `${nodes} nodes`
      }, with or without an outage.`
      : `No leak: nothing kept growing in ${
        counted(nodes, "node")
      } during ${requests}.`,
    `Not checked: ${
      loses ? "" : `lost messages, as ${reason}; `
    }memory that grows with new data, and requests to services that get no reply.`,
  ];
}

function claimOf(
  { resource, per, each }: Leak,
  question: Question,
  samples: readonly LineSample[],
): string {
  const kept = amount(resource, each);
  const lost = samples.at(-1)!.rpcs > 0
    ? "RPC that gets no reply"
    : "lost message";
  if (question === "lost") {
    return `each ${lost} leaves ${kept} behind, even after the network has healed`;
  }
  const unit = per === "message"
    ? `for each ${lost}`
    : per === "request"
    ? "for each request"
    : "an hour";
  return `in ${
    TOPICS[question]
  } without new data, the nodes grow by ${kept} ${unit}`;
}

/** Says what the growth follows. Only the code shows its cause. */
function followsText(
  { per }: Leak,
  question: Question,
  samples: readonly LineSample[],
): string {
  const [from, to] = spanOf(samples);
  const delivered = to.delivered - from.delivered;
  const follows = question === "lost"
    ? "It follows the lost messages: the same run without loss doesn't keep it."
    : per === undefined
    ? "The run doesn't show whether it follows requests or time."
    : per === "request"
    ? "It follows the requests, although they add no data: it stops without them."
    : question === "outage"
    ? "It follows the length of the outage, also without requests."
    : `It follows time, also without requests${
      delivered > 0
        ? `; ${
          counted(delivered, "message")
        } between the nodes arrived meanwhile`
        : ""
    }.`;
  return follows;
}

function siteLines(
  sites: readonly GrownSite[],
  samples: readonly LineSample[],
  per: Leak["per"],
): string[] {
  const [from, to] = spanOf(samples);
  const rpcs = to.rpcs - from.rpcs;
  const after = per === "request"
    ? counted(to.requests - from.requests, "request")
    : per !== "message"
    ? counted(Math.round((to.ms - from.ms) / 1000), "second")
    : rpcs > 0
    ? counted(rpcs, "lost RPC")
    : counted(to.unanswered - from.unanswered, "lost message");
  return siteTable(sites, after);
}
