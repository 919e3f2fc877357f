/**
 * The fact that a verdict is about one request. A claim's text is the headline.
 * Its examples are the requests in the rows "found".
 */
import { type Check, type Facts, type Parts, says } from "../fact.ts";
import { arrival, isUnanswered, operation } from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { itemsOf } from "../texts.ts";
import { PROOF_HEADLINES } from "./proofs.ts";
import { CATCH_UP_HEADLINE, STALL_HEADLINE } from "./stall.ts";

const CALL_ROLES = ["read", "write", "call", "last"];

function examplesOf(run: Run): Message[] {
  return (run.story.problems.contrast?.found ?? []).flatMap((found) =>
    operation(run, found.operation) ?? []
  );
}

/** Whether a request has failed for a reason such as "no reply" or "11: no leader". */
function hasFailedWith(reason: string, request: Message): boolean {
  if (isUnanswered(request)) return reason.startsWith("no reply");
  const { type, code, text } = request.reply?.body ?? {};
  const whole = text === undefined ? `${code}` : `${code}: ${text}`;
  return type === "error" && whole.startsWith(reason.replace(/….*/s, ""));
}

/** Whether the timeline has the examples, and says so if one got no reply. */
function areInTimeline(examples: readonly Message[], { story }: Run): boolean {
  const isExample = (m: number) => examples.some((one) => one.m === m);
  const unanswered = story.arrows.filter(({ labels }) =>
    labels.some(({ kind }) => kind === "no-reply")
  );
  return examples.every(({ m }) => story.arrows.some((one) => one.m === m)) &&
    (!examples.some(isUnanswered) || unanswered.some(({ m }) => isExample(m)));
}

/** Whether the first line that is marked for a client's reply has answered an example, or a request that explains it. */
function leadsSource(examples: readonly Message[], run: Run): boolean {
  const [op] = run.story.places.flatMap(({ text = "" }) =>
    /^The reply ".*" to operation (\d+)$/.exec(text)?.[1] ?? []
  );
  // A proven cause may lie in another request than its symptom.
  const hasCause = run.story.notes.some(({ label }) => label === "Cause");
  if (op === undefined || hasCause) return true;
  const request = operation(run, op);
  // A counter's first excess precedes the final read that proves it.
  const isExcess = run.story.arrows.some(({ m, labels }) =>
    m === request?.reply?.m && labels.some(({ kind }) => kind === "exceeds-sum")
  );
  // The row "expected" may name the request whose effect the example lacks.
  const isExpected = run.story.problems.contrast?.rule.endsWith(
    `in operation ${op}`,
  );
  return isExcess || isExpected || examples.some((one) => one === request);
}

/** Whether the timeline has a call that a node made after it had answered a request. */
function hasLaterCall({ dest, reply }: Message, run: Run): boolean {
  return run.marks.some(({ m, role }) =>
    CALL_ROLES.includes(role) && run.messages[m]?.src === dest &&
    m > (reply?.m ?? Infinity)
  );
}

/** Checks a headline about a request that got an error, or no reply. */
function failed<Template extends string>(
  template: Template,
  fits: (example: Message, parts: Parts<Template>, run: Run) => unknown,
): Check {
  return says(template, (run, parts) => {
    const [example, rival] = examplesOf(run);
    return example && !rival && fits(example, parts, run) &&
      areInTimeline([example], run) && leadsSource([example], run) &&
      !hasLaterCall(example, run);
  });
}

/** Returns the messages that the timeline shows as a crashed node's last inputs, if no input came later. */
function lastInputsOf(node: string, run: Run): Message[] {
  const shown = run.story.arrows.filter(({ precedesCrash }) => precedesCrash)
    .flatMap(({ m }) => run.messages[m] ?? []);
  const crashMs = run.story.periods.find(({ kind }) => kind === "error")
    ?.fromMs;
  const firstMs = Math.min(...shown.map(arrival));
  const inputs = run.messages.filter((one) =>
    one.dest === node && arrival(one) <= Number(crashMs)
  );
  const isOmitted = (one: Message) =>
    arrival(one) > firstMs && !shown.includes(one);
  const areLast = shown.every(({ dest }) => dest === node) &&
    !inputs.some(isOmitted);
  return areLast ? shown : [];
}

export const EXAMPLES = {
  "example": {
    fact:
      "The headline, its example, the timeline and the first marked reply describe the same request, unless a cause leads to another. No call after a failed request's reply is marked.",
    except: "the headline's counts",
    checks: [
      failed(
        'none of {count} "{type}" succeeded: {reason}',
        (example, { type, reason }) =>
          example.body.type === type && hasFailedWith(reason, example),
      ),
      failed(
        '{count} of {count2} requests failed, but {limit}: operation {op} got "{reason}"',
        (example, { op, reason }) =>
          example.op === +op && hasFailedWith(reason, example),
      ),
      failed(
        '{node} refused its final "{type}" {count} times on a healthy network: {reason}',
        (example, { node, type, reason }) =>
          example.dest === node && example.body.type === type &&
          hasFailedWith(reason, example),
      ),
      failed(
        '{node} [is stuck: it ]did not answer [operation {op}, "{first}", or ]its final "{type}"[ in time]',
        (example, { node, op, first, type }, { story }) =>
          example.dest === node && isUnanswered(example) &&
          example.body.type === (first || type) &&
          (op
            ? example.op === +op
            : story.arrows.some((one) => one.m === example.m && one.isFinal)),
      ),
      failed(
        '{node} never answered operation {op}, "{type}". Sent again {rest}',
        (example, { node, op, type }, run) =>
          [example, operation(run, op)].every((one) =>
            one?.dest === node && one.body.type === type && isUnanswered(one)
          ),
      ),
      says(
        "{node} crashed: {error}. Its last {count} inputs came close together: {list}",
        (run, { node, list }) => {
          const inputs = lastInputsOf(node, run);
          const isNamed = ({ src, plain }: Message) =>
            itemsOf(list).some((item) =>
              item.endsWith(" more") ||
              item.endsWith(
                `${plain.type ? `"${plain.type}"` : "a message"} from ${src}`,
              )
            );
          return inputs.length > 1 && inputs.every(isNamed);
        },
      ),
      says(
        "{node} crashed: {error}. <Its last input|One of its last inputs> was {input}",
        (run, { node, input }) =>
          input.startsWith("a line of")
            ? lastInputsOf(node, run).length > 0
            : lastInputsOf(node, run).some(({ src }, _, { length }) =>
              length === 1 && input.includes(`"src":"${src}"`)
            ),
      ),
      says(
        "{node}'s final read contains {value}, but {node2}'s doesn't",
        (run, { node2 }) => {
          const examples = examplesOf(run);
          return examples.some(({ dest }) => dest === node2) &&
            areInTimeline(examples, run) && leadsSource(examples, run);
        },
      ),
      ...PROOF_HEADLINES,
      STALL_HEADLINE,
      CATCH_UP_HEADLINE,
      // Any other headline may name operations and nodes, in any words.
      says("{headline}", (run, { headline }) => {
        const examples = examplesOf(run);
        const [, op] = /\boperations? (\d+)/.exec(headline) ?? [];
        const [node] = /\bn\d+\b/.exec(headline.replace(/".*?"/g, "")) ?? [];
        return examples.length > 0 &&
          (!op || examples.some((one) => one.op === +op)) &&
          (!node || examples.some(({ dest }) => dest === node)) &&
          areInTimeline(examples, run) && leadsSource(examples, run);
      }),
    ],
  },
} satisfies Facts;
