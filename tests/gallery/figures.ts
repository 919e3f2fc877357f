/** The figures of all outputs agree with `messages.jsonl` and `history.jsonl`, and no part exceeds its whole. */
import {
  falseClaims,
  hasClient,
  isRounded,
  messagesIn,
  type StoredRun,
  wordsOf,
} from "./stored_run.ts";

export function wrongFigures(run: StoredRun): string[] {
  const {
    messages,
    history,
    results: { diagnosis, figures, traffic, lines, kind },
  } = run;
  const internal = messages.filter((one) => !hasClient(one));
  const requests =
    history.filter(({ follows }) => follows === undefined).length;
  const ofType = (type: string) =>
    internal.filter(({ body }) => body.type === type);
  const sum = (parts: readonly { count: number }[] = []) =>
    parts.reduce((sum, { count }) => sum + count, 0);
  const pairs = {
    "counts.requests": [diagnosis.counts.requests, requests],
    "counts.messages": [diagnosis.counts.messages, messages.length],
    "counts.stored": [diagnosis.counts.stored, messages.length],
    "counts.internal": [diagnosis.counts.internal, internal.length],
    "figures.operations": [figures.operations, requests],
    "figures.serverMessages": [figures.serverMessages, internal.length],
    "the sum of traffic.types": [sum(traffic?.types), internal.length],
    "the number of messages in gyre show": [
      messagesIn(run.shown).length,
      messages.length,
    ],
  };
  const claims: [RegExp, (...parts: string[]) => boolean][] = [
    [/(?<!seed )# of (?:all |the )?#/, (part, whole) => +part <= +whole],
    [/# ?%/, (share) => +share <= 100],
    [
      /nodes (?:sent|exchanged) # messages (?:in|with)/,
      (count) => +count === internal.length,
    ],
    [
      /# messages (?:each|per request)/,
      (ratio) => isRounded(ratio, internal.length / (requests || 1)),
    ],
    [
      /messages per operation\s+#/,
      (ratio) => isRounded(ratio, internal.length / requests),
    ],
    // The size of a short run leaves out the final requests and the probes, unless those have failed.
    [
      /# requests?,/,
      (count) =>
        +count ===
        (kind === "test" ||
            /stopped serving|didn't serve/.test(diagnosis.headline)
          ? requests
          : history.filter(({ final, probe, follows }) =>
            !final && !probe && follows === undefined
          ).length),
    ],
    [
      /# messages "(\w+)", # %/,
      (count, type, share) =>
        +count <= ofType(type).length &&
          isRounded(share, 100 * +count / internal.length) ||
        lines?.fromOtherRun === "all",
    ],
    [
      /(\S+) sent the same "(\w+)" to (\S+) at least # times/,
      (src, type, dest, count) =>
        +count <=
        ofType(type).filter((one) => one.src === src && one.dest === dest)
          .length,
    ],
    [
      /(n\d+) is missing # of # acknowledged/,
      (node, part, whole) => {
        const adds = history.filter(({ f, status }) =>
          f === "add" && status === "ok"
        );
        const read = history.findLast((one) =>
          one.node === node && one.f === "read" && one.status === "ok"
        )!.result as unknown[];
        return +whole === adds.length &&
          +part <= adds.filter(({ value }) => !read.includes(value)).length;
      },
    ],
    [
      /all nodes in # ms.*\s+It spent # ms .* in nodes for # ms/,
      (whole, travelled, waited) =>
        Math.abs(+travelled + +waited - +whole) <= 1,
    ],
  ];
  const words = wordsOf(run);
  return [
    ...Object.entries(pairs).filter(([, [said, counted]]) => said !== counted)
      .map(([name, [said, counted]]) => `${name} is ${said}, not ${counted}`),
    ...claims.flatMap((claim) => falseClaims(words, ...claim)),
  ];
}
