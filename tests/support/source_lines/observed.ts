/** Failed runs of fake nodes, with the reports that observers would write. */
import { examine, type Failed } from "../../../lib/tools/diagnosis/examine.ts";
import type {
  Report,
  Stack,
} from "../../../lib/tools/languages/shared/observer.ts";
import type { ObservedProcess } from "../../../lib/tools/source_lines/observed_run.ts";
import { stringifyExact } from "../../../lib/util/exact_json.ts";
import { endedRun } from "../verdict_lines.ts";
import type { FakeProgram } from "../runner/fake_machine.ts";
import { testProgram } from "../runner/test_program.ts";

/** @param stackOf Returns the stack that sends a type of message. */
export async function observe(
  args: string,
  program: FakeProgram,
  stackOf: (type: string) => Stack = () => [],
  fields: Partial<Report> = {},
) {
  const processes: ObservedProcess[] = [];
  const printed: { process: ObservedProcess; text: string }[] = [];
  const { result, options, challenge } = await testProgram(args, (node) => {
    const types: string[] = [];
    const stacks: Stack[] = [];
    const writes: [number, string][] = [];
    const report = { runtime: "Python", stacks, writes, ...fields };
    const process = { node: node.options.node ?? "", report };
    processes.push(process);
    const { print } = node;
    node.print = (message) => {
      const { type } = message["body"];
      if (!types.includes(type)) {
        types.push(type);
        stacks.push(stackOf(type));
      }
      const text = stringifyExact(message);
      writes.push([types.indexOf(type), `${text}\n`]);
      printed.push({ process, text });
      print(message);
    };
    return program(node);
  });
  const ended = endedRun(result, options, { challenge });
  return { ...examine(ended) as Failed, result, processes, printed, ended };
}

export const BROADCAST = "3b --time-limit 1 --recovery-time 1 --node-count 2";

/** Nodes that keep their values to themselves. */
export const neverTells: FakeProgram = () => {
  const messages: number[] = [];
  return ({ type, message }) => {
    if (type === "read") return { messages };
    messages.push(message);
    return {};
  };
};

/** Nodes that pass each value on, but ignore the values of their peers. */
export const ignoresPeers: FakeProgram = (node) => {
  const messages: number[] = [];
  return ({ type, message }) => {
    if (type === "read") return { messages };
    if (type === "tell") return new Promise(() => {});
    messages.push(message);
    for (const peer of node.peers) node.send(peer, { type: "tell", message });
    return {};
  };
};

export const COUNTER = "4 --time-limit 1 --recovery-time 1 --node-count 2";

/** Nodes that add to a counter with a read and a write. */
export const overwrites: FakeProgram = (node) => async ({ type, delta }) => {
  const { value = 0 } = await node.call("lin-kv", { type: "read", key: "k" });
  if (type === "read") return { value };
  await node.sleep(100);
  await node.call("lin-kv", { type: "write", key: "k", value: value + delta });
  return {};
};
