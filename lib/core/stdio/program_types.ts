/** The description of a program that runs a node, and of its workloads. */
import type { CommandHelp } from "../../util/help.ts";
import type { AnyNode } from "../node/node.ts";

/** Sets up a node: registers its handlers and periodic work. */
export type SetUp = (node: AnyNode) => void;

/** An option of one workload. */
export type SubcommandOption =
  & {
    /** Its description, in lines of at most 56 characters. */
    help: readonly string[];
  }
  & ({
    /** The accepted values. The first one is the default. */
    values: readonly string[];
  } | {
    /** The default of an option that accepts a time in ms, from 1 to 24 days. */
    ms: number;
  } | {
    /** The value's name in the help, such as "DIR". The option accepts any text and has no default. */
    text: string;
  });

/** One of a program's workloads. The first argument selects it. */
export interface Subcommand {
  /** Its description in the help, such as "echoes requests". */
  does: string;
  /** The workload's own options, by name. */
  options?: Readonly<Record<string, SubcommandOption>>;
  /**
   * The types of the requests that it handles. If a node gets a request of
   * another workload, its log names that workload.
   *
   * @default none: the log names no workload
   */
  requests?: readonly string[];
  /**
   * The default of `--first-msg-id`.
   *
   * @default random, so that a restarted node accepts no replies to its previous process
   */
  firstMsgId?: number;
  /**
   * Loads the workload when it is selected.
   *
   * @param values The values of its own options, by name. Options without a value and a default are missing.
   * @returns The function that sets up a node.
   */
  load(values: Readonly<Record<string, string>>): SetUp | Promise<SetUp>;
}

/** The name, description and version of a program. */
export interface ProgramOptions {
  /**
   * The program's name, in the help and in each log line.
   *
   * @default {"maelstrom-node"}
   */
  name?: string;
  /**
   * Its description in the help.
   *
   * @default none
   */
  does?: string;
  /**
   * Its version, for the option `--version`.
   *
   * @default none, and no option `--version`
   */
  version?: string;
  /**
   * Descriptions of other commands, by name, for the help. The program must run
   * them itself.
   *
   * @default none
   */
  commands?: Readonly<Record<string, string>>;
}

/** A program's workloads by name. The first one is the default. */
export type Workloads = Readonly<Record<string, Subcommand>>;

/** A program and its selected workload. */
export interface Program extends ProgramOptions, Pick<CommandHelp, "examples"> {
  name: string;
  /** Its workloads; `undefined` if it runs a single node. */
  workloads: Workloads | undefined;
  /** The name of the workload in the command line, if there is one. */
  named: string | undefined;
  /** The selected workload. */
  workload: Subcommand;
}
