/** Facts about the callback exercise: the calls inside a node, and the fixes. */
import { isRounded } from "../../stored_run.ts";
import { codeAt, type Facts, labels, marksLine, says } from "../fact.ts";
import { allLogs, internal, logOf, marked, sent } from "../queries.ts";
import type { Message, Run } from "../run.ts";

/** The words of a headline that each fix needs, by the fix's first words. */
const HEADLINES: Readonly<Record<string, RegExp>> = {
  "make sure that a scan runs": /expired callbacks are never removed/,
  "store each callback and its time": /none may expire before/,
  "when the reaper removes a callback": /never called it/,
};

function headlineOf({ story }: Run): string {
  return story.headline?.line ?? "";
}

function rpcWith(run: Run, id: string): Message | undefined {
  return internal(run).find(({ src, body }) =>
    run.nodes.includes(src) && body.msg_id === +id
  );
}

export const CALLBACKS = {
  "mishandled-callback": {
    fact:
      "The marked RPC has this id and this reply, and the headline names its callback.",
    checks: [
      says(
        "the RPC with the 'msg_id' {count} got no reply",
        (run, { count }) =>
          marked(run).some(({ body, reply }) =>
            body.msg_id === +count && !reply
          ),
      ),
      says(
        "the RPC with the 'msg_id' {count} got \"{type}\" {time} s after {node} sent it",
        (run, { count, type, time, node }) =>
          marked(run).some(({ src, body, t, reply }) =>
            src === node && body.msg_id === +count &&
            reply?.body.type === type && isRounded(time, (reply.t - t) / 1000)
          ),
      ),
      labels(
        "the RPC of that callback",
        ({ body }, run) =>
          RegExp(`'msg_id' ${body.msg_id}\\b`).test(headlineOf(run)),
      ),
    ],
  },
  "callback-call": {
    fact: "The line defines a method of the exercise, or makes a call.",
    except: "the calls themselves, which are not stored",
    checks: [
      marksLine(
        "Should call the callback",
        (place, run) =>
          /def (reap_expired_callbacks|handle_reply)\(/.test(
            codeAt(place, run),
          ),
      ),
      marksLine(
        "Called the callback",
        (place, run) => codeAt(place, run).includes("("),
      ),
    ],
  },
  "surplus-call": {
    fact: "The node has sent at least that many RPCs, and the calls are more.",
    except:
      "the number of calls and their lines, which only the watch has seen",
    checks: [
      says(
        "{node} called the callback of {count} {unit} {calls} times{rest}",
        (run, { node, count, calls }) =>
          sent(run, { src: node, type: "echo" }).length >= +count &&
          +calls > +count,
      ),
    ],
  },
  "unlogged-call": {
    fact: "The node has sent this RPC, and has logged calls, but not this one.",
    except: "that the other lines belong to later RPCs",
    checks: [
      says(
        'the log of {node} has no "gyre-callback({count})", although it has the lines of later RPCs. {causes}',
        (run, { node, count }) => {
          const log = logOf(run, node);
          return rpcWith(run, count) !== undefined &&
            log.includes("gyre-callback(") &&
            !log.includes(`gyre-callback(${count})`);
        },
      ),
    ],
  },
  "mend-reaper": {
    fact: "The headline describes the mistake that this advice is for.",
    except: "the rest of the advice",
    checks: [(run, { text }) => {
      const start = Object.keys(HEADLINES).find((words) =>
        text.startsWith(words)
      );
      return start === undefined
        ? undefined
        : HEADLINES[start]!.test(headlineOf(run));
    }],
  },
  "skip-removed": {
    fact:
      "A node has logged a KeyError with the id of an RPC that was answered twice, or is 2 s old.",
    checks: [
      says(
        "{count} is the 'msg_id' of an RPC that a reply or the reaper may have removed already. {advice}",
        (run, { count }) => {
          const rpc = rpcWith(run, count);
          if (!rpc || !allLogs(run).includes(`KeyError: ${count}`)) {
            return false;
          }
          const replies = sent(run, { src: rpc.dest }).filter(({ body }) =>
            body.in_reply_to === +count
          );
          return replies.length > 1 ||
            run.messages.some(({ t }) => t > rpc.t + 1900);
        },
      ),
    ],
  },
} satisfies Facts;
