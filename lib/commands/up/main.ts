/** `gyre up`: runs a cluster of Maelstrom nodes over NATS. */
import { resolve } from "node:path";
import process from "node:process";
import {
  buildLoginInstructions,
  readLogin,
} from "../../protocols/nats/login.ts";
import { onInterrupt } from "../../tools/system/interrupt.ts";
import { Host, type HostOptions } from "../../tools/up/host.ts";
import { runCommand, UsageError } from "../../util/command_line.ts";
import { errorMessage } from "../../util/describe_error.ts";
import { quoted } from "../../tools/util/shell.ts";
import type { Self } from "../commands.ts";
import { UP, type UpArguments } from "./flags.ts";
import { chooseProgram } from "./program.ts";

type CreateHost = (options: HostOptions) => Pick<Host, "start" | "stop">;

/** Runs `gyre up` until a signal ends it, and returns the exit code. */
export function main(
  args: readonly string[],
  self: Self,
  createHost: CreateHost = (options) => new Host(options),
): Promise<number> {
  return runCommand(UP, args, (parsed) => up(parsed, self, createHost));
}

/** The width of the topic or the source at the start of each line. */
const LABEL_WIDTH = 8;

async function up(
  parsed: UpArguments,
  self: Self,
  createHost: CreateHost,
): Promise<number> {
  const { values } = parsed;
  const { nodes: nodeIds, only = nodeIds, cluster, nats, user } = values;
  checkOnly(only, nodeIds);
  const { command, ...program } = chooseProgram(parsed, self);
  checkRecovery(values, program.journals);
  // Do this before the host removes the login from the environment.
  const summary = summarize(values, only, command, describeData(program));
  const ended = Promise.withResolvers<void>();
  const host = createHost({
    ...program,
    nodeIds,
    only,
    cluster,
    isNew: values.new,
    source: values.recover,
    login: readLogin(nats, user, process.env),
    report,
    log,
    onFailure: ended.reject,
  });
  onInterrupt(() => ended.resolve());
  return await runHost(host, summary, ended.promise);
}

/** Starts the host, prints the summary, and stops the host once `ended` settles. Returns the exit code. */
async function runHost(
  host: ReturnType<CreateHost>,
  summary: ReadonlyMap<string, string>,
  ended: Promise<void>,
): Promise<number> {
  try {
    const started = host.start().then(() => {
      for (const [topic, text] of summary) report(topic, text);
    });
    // A signal or a failure may come while the host is still starting.
    await Promise.race([started, ended]);
    await ended;
    return 0;
  } catch (error) {
    console.error(`gyre up: ${errorMessage(error)}`);
    return 1;
  } finally {
    await host.stop();
  }
}

function report(topic: string, text: string): void {
  console.log(`${topic.padEnd(LABEL_WIDTH)} ${text}`);
}

function log(source: string, text: string): void {
  const time = new Date().toISOString();
  console.error(`${source.padEnd(LABEL_WIDTH)} ${time} ${text}`);
}

/** Returns the text for each topic, to print when the nodes run. */
function summarize(
  { nats, user, cluster }: UpArguments["values"],
  only: readonly string[],
  command: string,
  data: string,
): Map<string, string> {
  const { options, variables } = buildLoginInstructions(
    nats,
    user,
    process.env,
  );
  const flags = Object.entries(options);
  if (cluster !== UP.flags.cluster.default) flags.push(["--cluster", cluster]);
  const words = flags.map(([name, value]) => `${name} ${quoted(value)}`);
  const ask = ["gyre ask", ...words, only[0], "TYPE FIELD=VALUE …"].join(" ");
  const verb = only.length === 1 ? "runs" : "run";
  const summary = new Map([
    ["nodes", `${only.join(", ")} ${verb} ${command}`],
    ["data", data],
    ["ask", ask],
  ]);
  if (variables.length > 0) {
    summary.set("login", `gyre ask also needs ${variables.join(", ")}`);
  }
  return summary.set("stop", "Ctrl-C");
}

function describeData(
  { journals, workload }: Pick<HostOptions, "journals" | "workload">,
): string {
  if (journals !== undefined) return `on disk, in ${resolve(journals)}`;
  return workload === undefined
    ? "ends with the nodes, unless the program itself saves it"
    : "only in memory: it ends with the nodes";
}

function checkOnly(only: readonly string[], nodeIds: readonly string[]): void {
  const unknownId = only.find((id) => !nodeIds.includes(id));
  if (unknownId !== undefined) {
    throw new UsageError(
      `--only names ${unknownId}, which is not one of the nodes ${nodeIds}: add it to --nodes`,
    );
  }
}

function checkRecovery(
  { recover, nodes, new: isNew }: UpArguments["values"],
  journals: string | undefined,
): void {
  if (!recover) return;
  if (!nodes.includes(recover.id)) {
    throw new UsageError(
      `--recover names ${recover.id}, which is not one of the nodes ${nodes}`,
    );
  }
  if (isNew) {
    throw new UsageError(
      "--recover keeps the data, and --new starts without it: leave out one of them",
    );
  }
  if (journals === undefined) {
    throw new UsageError(
      "--recover needs the journals: use a workload with Raft and without --in-memory, or add --journals DIR for a program",
    );
  }
}
