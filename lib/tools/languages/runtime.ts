/**
 * Defines {@linkcode Runtime}, the interface through which Gyre supports a
 * language. These terms appear throughout:
 * - A search runs a program with many seeds. Its blind spots are the kinds of
 *   bugs that it can't find.
 * - A probe is code in a node that reports its memory to `gyre leaks`.
 * - An observer records stacks and line counts when Gyre repeats a failed
 *   run, to find the source lines of the failure.
 */
import type { Buffer } from "node:buffer";
import type { Memory, MemoryReader, Report } from "./shared/observer.ts";
import type { Place } from "./shared/place.ts";
import type { Elf, Span } from "./shared/elf.ts";

/** All that Gyre knows of one language. Only the first four members are required. */
export interface Runtime {
  /** The language, as users name it. */
  name: string;
  /** The language's source files. Reports quote only such files, and a watch looks at them. */
  sources: SourceKind;
  /** Whether a file is a program in this language, or its interpreter. */
  recognizes(file: ProgramFile): boolean;
  /** Returns the kinds of bugs that a search could not have found in such a program. */
  blindSpots(search: Coverage): BlindSpot[];
  /** Builds programs from source. */
  compiler?: Compiler;
  /** Starts scripts that the system can't start. */
  scripts?: Scripts;
  /**
   * Returns the question for a program that starts the language's interpreter,
   * so that Gyre can start that without a version manager's shim.
   *
   * @param name The program's name, without its folder.
   */
  questionFor?(name: string, args: readonly string[]): Question | undefined;
  /** Finds the programs of projects that Gyre doesn't build. */
  projects?: Projects;
  /** Returns the source files of a program that the user has built, as its compiler has listed them. */
  sourcesOf?(path: string, file: ProgramFile): string[];
  /**
   * Adds variables to the environment. Each node gets those of all runtimes, as it may be a wrapper.
   *
   * @param virtual Missing in real time.
   */
  variables?(env: Variables, virtual?: VirtualRun): Variables;
  /**
   * Prepares a program for the many starts of a search, without changing what it
   * does. Returns the variables that its nodes need for that, if there are any.
   *
   * @param note Tells the user of a step that takes a while.
   */
  startQuickly?(
    command: NodeCommand,
    note: (text: string) => void,
  ): Promise<Variables | undefined>;
  /** The format of the language's exceptions or panics. */
  errors?: ErrorFormat;
  /** The format of the stacks that a node prints on a signal. */
  stacks?: StackFormat;
  /** The format of the race detector's reports. */
  races?: RaceFormat;
  /**
   * Returns the places at which a program takes the user's locks. An
   * interpreted language lacks this method, because the interpreter's locks
   * aren't the user's.
   */
  lockSites?(elf: Elf): LockSites;
  /** Returns the user's functions in a program. */
  ownFunctions?(elf: Elf): Span[];
  /** Whether a program surely behaves the same with a non-blocking stdin, and starts no other program. */
  canPollInput?(elf: Elf): boolean;
  /**
   * Lets the start of a program be the same for many seeds, so that a search can copy it:
   * see `process/native/prelude.ts`. Random bytes that the program gets before it looks
   * at its stdin must not seed the user's random numbers.
   */
  prelude?: true | ((elf: Elf) => PreludeLimit | undefined);
  /**
   * Whether every function keeps a frame pointer, however the program was
   * built.
   */
  hasFramePointers?: boolean;
  probe?: Probe;
  observer?: Observer;
  advice?: Advice;
}

/** The latest point at which a starting program may be copied. */
export interface PreludeLimit {
  /** The address of the function that reads the random bytes from the kernel's start-up data. */
  endAddress?: number;
}

/** The source files of a language. */
export interface SourceKind {
  /** The endings of their names, without the dot. They include those of modules and headers. */
  endings: readonly string[];
  /** Whether a build of the files runs, which may be older than they are. */
  isCompiled: boolean;
  /** Matches the end of a line. By default, only a line feed does. */
  lineBreak?: RegExp;
  /** Whether the number of a line in a file depends on the tool that runs it. */
  hasUnclearLines?(file: string, text: string): boolean;
}

/** Environment variables, by name. */
export type Variables = Readonly<Record<string, string | undefined>>;

/** An executable. Its bytes are read on first use, because its name often suffices. */
export interface ProgramFile {
  /** The name of the file, without its folder. */
  name: string;
  bytes(): Buffer;
  /** Whether the file's bytes contain a text in Latin-1. */
  has(text: string): boolean;
}

/** The facts of a search that decide its blind spots. */
export interface Coverage {
  /** The name of the program's runtime, if Gyre knows that. */
  runtime: string | undefined;
  /**
   * Whether any of the node's processes has a runtime with an observer. Only the
   * tracer sets it.
   */
  hasObserver?: boolean | undefined;
  /**
   * The way in which the program ran: natively under Gyre's tracer, as
   * WebAssembly, or in real time.
   */
  machine: "traced" | "wasm" | "real";
  /** Whether the program was built with a race detector. */
  detectsRaces: boolean;
  /**
   * Whether the program has started a second thread. In real time, Gyre assumes
   * that it has.
   */
  hasThreads: boolean;
  locks: LockCoverage;
  /**
   * The places at which threads were paused. Only a search in Python sets it.
   */
  pauses?: PauseCoverage | undefined;
  /** The reasons for which some of those pauses were left out. */
  pauseGaps?: readonly PauseGap[] | undefined;
}

/**
 * The places at which Gyre could pause threads. Since 3.10, Python switches only at
 * calls and loops. Gyre can't pause other interpreters, or the threads of asyncio.
 */
export type PauseCoverage = "none" | "at-calls" | "anywhere";

/**
 * A reason to leave out pauses, which would change a correct program: the code
 * is a signal handler, or a function that uses `locals()`.
 */
export type PauseGap = "signal-handlers" | "locals";

/**
 * The results of trying to switch threads at locks, from the worst to the best.
 */
export const LOCK_COVERAGES = [
  "none-found",
  "no-breakpoints",
  "not-reached",
  "stopped",
] as const;
export type LockCoverage = typeof LOCK_COVERAGES[number];

/** A kind of bug that a search can't show. */
export interface BlindSpot {
  /**
   * Set for two common kinds: "data-races" need a race detector, and
   * "thread-races" happen between system calls, where a search can't switch
   * threads.
   */
  kind?: "data-races" | "thread-races";
  /** The bugs in words, such as "data races". */
  bugs: string;
  /**
   * Advice on how to check for these bugs, or else the reason why the search
   * missed them.
   */
  step: string;
}

/** A folder or a file with the source of a program. */
export interface Source {
  compiler: Compiler;
  /** The path as the user typed it. */
  typed: string;
  /** The absolute path of the folder, or of the file's folder. */
  folder: string;
  /** The name of the file, if the user named one. */
  file: string | undefined;
}

/**
 * The kind of program to build. A compiler without a race detector builds "race" as "plain".
 * An observed program has whatever the runtime's observer needs inside it.
 */
export type Target =
  | "plain"
  | "debug"
  | "race"
  | "observed"
  | "wasm"
  | "wasm-with-switches"
  | "wasm-observed";

/**
 * The target "wasm-with-switches" calls this function before each lock, with 0. It returns the
 * time to sleep in ns, or one of two requests. After `askPlace`, the program calls it again with a
 * hash of its stack. After `printStack`, it prints that stack.
 */
export const HOLD_IMPORT = {
  module: "gyre",
  name: "hold",
  askPlace: -1,
  printStack: -2,
} as const;

/** A request to build a program. */
export interface BuildOrder {
  source: Source;
  target: Target;
  /** The path to which the program is written. */
  output: string;
  /** Whether to add the runtime's probe. */
  isProbed: boolean;
  /** Whether to add the counters that an observer's `reader` finds. A build may go without them. */
  countsLines?: boolean;
}

/** Builds the programs of a language from their source. */
export interface Compiler {
  /** Matches the names of source files. */
  files: RegExp;
  /** Matches the text of a file with which a program starts. */
  main: RegExp;
  /** The names of the files that define a project. */
  manifests: readonly string[];
  /**
   * The command for the target "wasm", if the compiler supports that target.
   */
  wasmCommand?: string;
  /** Whether only the target "debug" has the lines and the callers of a lock. */
  needsDebugForLines?: boolean;
  /** Says what to do after a build for the target "race" has ended without the race detector. */
  adviseOnRaces?(source: Source): Promise<string>;
  /**
   * Builds the source for a target, and writes the program to the order's
   * output path.
   *
   * @returns The command that has built the program, for people.
   * @throws {BuildFailure | UsageError}
   */
  build(order: BuildOrder): Promise<string>;
}

/** The files that a language's interpreter runs. */
export interface Scripts {
  /** Matches the names of scripts. */
  files: RegExp;
  /** Matches the text of a script that starts a node, unlike a library. */
  main?: RegExp;
  /** Matches the usual names of a project's first file, which starts a node if it reads stdin. */
  entry?: RegExp;
  /**
   * Chooses the interpreter as the script's project would, and checks its imports.
   *
   * @returns `undefined` if the system can start the script itself.
   * @throws {ProgramError}
   */
  launch?(script: ScriptFile): Launch | undefined;
  /** Returns the settings that a script needs to import the modules of its project, if any. */
  importRootOf?(
    path: string,
    env: Variables,
    interpreter?: string,
  ): ImportRoot | undefined;
  /**
   * Removes the cached code that the interpreter would run in place of edited
   * source. The file may be in any language.
   */
  removeStaleCaches?(file: string, env: Variables): void;
  /** Returns the project's own copy of the usual interpreter, if it has one. */
  interpreterOf?(path: string, env: Variables): string | undefined;
  /** The usual interpreter, and its arguments before the script. */
  interpreter: readonly [string, ...string[]];
  /** The change with which Maelstrom can start such a file. By default, that is a first line with `#!`. */
  forMaelstrom?: string;
  /** The interpreter's names on Windows, the preferred one first, if the usual one may be missing there. */
  aliases?: readonly string[];
  /**
   * A program on stdin with which the interpreter prints its own path in UTF-8.
   * Its name may stand for a shim or a launcher.
   */
  printsPath?: string;
}

/**
 * Makes an interpreter print its own path, and then each of its variables as
 * NAME=VALUE. A NUL precedes the first of these texts, and follows each.
 */
export interface Question {
  /** The name by which the program finds the interpreter in the PATH. */
  interpreter: string;
  /** Whether the program is itself a launcher, such as uv, and so need not be a shim. */
  isLauncher?: boolean;
  /** The program's arguments that ask the question. */
  args: readonly string[];
  /** The arguments with which the interpreter itself starts the node. */
  nodeArgs: readonly string[];
  /** The variables that the question needs. They are no part of the answer. */
  env?: Variables;
  /** Returns `false` if some variables of a node would make the answer wrong. */
  accepts?(env: Variables): boolean;
  /** Writes the question's files into a temporary folder, and returns the variables that load them. */
  install?(folder: string): Variables;
}

/** The settings with which a script finds the modules of its project. */
export interface ImportRoot {
  env: Variables;
  /** The interpreter's arguments in place of the script's path. */
  args?: readonly string[];
}

/** A script that is to be started. */
export interface ScriptFile {
  path: string;
  /** The program after `#!` and its arguments, without `env`. */
  named: readonly string[];
  /** Whether the system can start the script directly. */
  isStartable: boolean;
  /** The variables of `--env`. */
  env?: Variables;
  /** Returns the path of an installed interpreter. */
  locate(name: string): string | undefined;
}

/** The command for a script. Its arguments end with the script's path. */
export interface Launch extends NodeCommand, Caveats {
  /** The interpreter's name, for people. */
  interpreter: string;
  /** The words for a line with `#!` that would do the same, if one can. */
  firstLine: readonly string[] | undefined;
  /** The script's arguments, unless the user gives some. */
  defaultArgs?: readonly string[] | undefined;
}

/** The reasons why a run may not show how the user's source behaves. */
export interface Caveats {
  staleBuild?: StaleBuild | undefined;
  /** Set if the project's runner is missing. `step` says how to install it. */
  substitute?: { used: string; wanted: string; step: string } | undefined;
}

/** A build that is older than its source. */
export interface StaleBuild {
  file: string;
  /** The advice on how to rebuild it, with the command and its folder. */
  step: string;
  /** The script from which the file was compiled. */
  source?: string | undefined;
}

/** The projects whose programs the user builds or installs, such as those of Maven and npm. */
export interface Projects {
  /** The names of the files that define a project. */
  manifests: readonly string[];
  /**
   * Returns the paths with which `--bin` names a project's programs. A path may
   * be the project's folder.
   */
  programsOf(folder: string): string[];
  /** Matches the paths in a project that are only parts of its programs, such as classes. */
  parts?: RegExp;
  /**
   * Returns the command for a program that is named by its folder, and the built file.
   *
   * @throws {ProgramError}
   */
  commandOf?(folder: string): NodeCommand & { file: string };
  /**
   * Describes the stale build if a file, or a module that it imports, is older
   * than its source.
   *
   * @param runner The interpreter's name and flags, if Gyre has chosen them.
   */
  staleBuildOf?(
    file: string,
    runner?: readonly string[],
  ): StaleBuild | undefined;
}

/** A run in virtual time. */
export interface VirtualRun {
  /** A folder that only this run uses. */
  directory: string;
  /** Whether threads are held up, so that handlers overlap. */
  interleaves: boolean;
  /** Whether garbage must be collected early, so that it doesn't look like growth. */
  collectsEarly?: boolean;
}

/** A call in a stack. */
export interface Frame extends Place {
  name: string;
  /**
   * Whether the frame is in the user's code, and not in the language or a
   * library.
   */
  isOwn: boolean;
}

/** The exceptions or panics that a runtime prints. */
export interface ErrorFormat {
  /**
   * Returns the errors in a part of a log. A line that only mentions an error
   * doesn't count.
   */
  find(log: readonly string[]): Crash[];
  /** Matches those lines of a stack that are not indented. */
  stackLine?: RegExp;
  /** Matches the first line of an uncaught error that ends only a thread or a task. */
  inThread?: RegExp;
  /** Matches such a line if the error has certainly ended a thread. */
  endsThread?: RegExp;
}

/** An exception or a panic. */
export interface Crash {
  /** The index of the error's first line in the log. */
  at: number;
  text: string;
  /**
   * The places in the error's stack, innermost first. `text`, such as
   * "main.py:3", is missing if the error's own text names the place.
   */
  places: readonly (Place & { text?: string; isOwn: boolean })[];
  /** The number of places that belong to the failed thread, if others follow. */
  depth?: number;
}

/** A thread that is blocked. */
export interface Wait {
  /** The innermost frame of the user's code. */
  frame: Frame;
  /** The operation, such as "sync.Mutex.Lock" or "chan send". */
  call: string;
  isLock: boolean;
  /** The line at which the same thread has already taken that lock. */
  takenAt?: Frame;
}

/** The stacks that a runtime prints on a signal. */
export interface StackFormat {
  signal: "SIGQUIT" | "SIGABRT";
  /**
   * Whether the runtime also prints the stacks when a call to poll or to read
   * the clock fails. Gyre uses that in WebAssembly, which has no signals.
   */
  followsFailedCall?: boolean;
  /**
   * Whether the runtime also prints the stacks after a SIGTRAP, starting with
   * the thread that got the signal.
   */
  followsTrap?: boolean;
  /** The language's word for a thread, such as "goroutine". */
  unit: string;
  /** Matches the first line of each thread. */
  heading: RegExp;
  /** Returns the frames in a thread's lines, innermost first. */
  framesOf(lines: readonly string[]): Frame[];
  /**
   * Returns the wait of a blocked thread. A thread that sleeps, or waits for
   * input or for work, has no such wait, because threads do that in a healthy
   * node, too.
   *
   * @param isDeadlocked Whether the runtime has reported a deadlock.
   */
  waitOf(lines: readonly string[], isDeadlocked: boolean): Wait | undefined;
  /** Whether a thread waits for another one, and not for time or input. */
  isParked?(lines: readonly string[]): boolean;
  /** Selects the threads that may be in an endless loop, given the lines of each. */
  running?(threads: readonly string[][]): string[][];
  /** Whether threads are missing in a dump. */
  isPartial?(dump: readonly string[]): boolean;
  /** The line with which the runtime ends a program in which no thread can run. Its stacks follow. */
  deadlock?: string;
}

/** The reports of a race detector. They have the layout of ThreadSanitizer. */
export interface RaceFormat {
  /** The start of a report's first line. */
  heading: string;
  /** Returns the frames of one access, innermost first; `undefined` if the user can't avoid the race. */
  framesOf(lines: readonly string[]): Frame[] | undefined;
  /** Names the function of a library that the user's code has called, if an access is inside that. */
  libraryCall?(lines: readonly string[]): string | undefined;
  /** Finds the lock that the source takes before an access, and has not released by then. */
  lockAround?(frames: readonly Frame[]): HeldLock | undefined;
  /** Matches the error with which the runtime itself ends a program that has a data race. */
  crash?: RegExp;
  /** The way to get files and lines, if a report may lack them. */
  forLines?: string;
}

/** The line that takes a lock. */
export interface HeldLock {
  file: string;
  line: number;
  /** The mutex as the source names it, such as "s.mu". */
  mutex: string;
  /** Whether the lock is a read lock, which lets other readers in. */
  isShared: boolean;
  /** The line that declares a method with a value receiver, if that copy contains the mutex itself. */
  copiedAt?: number | undefined;
}

/** The addresses of locks in a file, in groups. A search tries each group equally often, whatever its size. */
export type LockSites = readonly (readonly number[])[];

/** Code inside a node that reports its live memory to `gyre leaks`. `shared/probe.ts` has the protocol. */
export interface Probe {
  /**
   * Writes the probe into a folder. A compiler may have built it into the
   * program instead.
   *
   * @returns A function that adds the variables which load the probe.
   */
  install?(
    folder: string,
    program: ProbedProgram,
  ): (env: Variables) => Variables;
  /**
   * Returns a command that must start in place of the program, if there is one. It
   * may write a script into the same folder.
   */
  wrap?(folder: string, program: ProbedProgram): NodeCommand | undefined;
  /** The signal that asks for a report, if the runtime has a report of its own. */
  signal?: "SIGQUIT";
  /** Returns a function that translates the lines of that report, and returns `undefined` for all others. */
  reader?(): (line: string) => ProbeLine | undefined;
  /** The condition under which a program gets the probe, such as "with the default allocator". */
  condition?: string | undefined;
  /** A library that keeps the callback of each RPC until its reply comes. */
  leakyLibrary?: LeakyLibrary;
}

/**
 * Finds the lines behind a failure. It either runs inside the program and has a `signal`,
 * or reads the program's memory. `shared/observer.ts` describes its report.
 */
export interface Observer extends Pick<Probe, "install" | "wrap"> {
  /**
   * The signal on which the observer writes its report and ends the process.
   */
  signal?: "SIGABRT" | "SIGQUIT" | "SIGURG";
  /** Whether the observer also works in real time, on all systems. */
  isPortable?: boolean;
  /** Whether the reports list the locks that were never released. */
  findsLocks?: boolean;
  /**
   * Creates a reader for a program's memory. Returns `undefined` if the
   * program's tables have an unknown format.
   */
  reader?(memory: Memory): MemoryReader | undefined;
  /** Whether a program has the line counters that such a reader needs. */
  hasCounters?(file: ProgramFile): boolean;
  /**
   * Turns the contents of a file into a report, if they aren't one already.
   *
   * @param path The file from which the contents were read.
   */
  translate?(
    contents: unknown,
    path: string,
    program: ProbedProgram,
  ): Promise<Report> | Report;
  /** Matches the first line of a function, without its indentation. */
  functionStart: RegExp;
}

/** The command that starts a node. */
export interface NodeCommand {
  readonly bin: string;
  readonly args: readonly string[];
  /** The variables that the node gets in addition to Gyre's own. */
  readonly env?: Variables | undefined;
}

/** A program that gets a probe or an observer. */
export interface ProbedProgram extends NodeCommand {
  /** The source from which Gyre built the program, if it did. */
  readonly source: Source | undefined;
  /** Whether a node has stopped answering. Only then does an observer need to report loops. */
  readonly isStuck?: boolean;
  /** Whether a node has crashed. Only then does an observer need to explain a crash. */
  readonly hasCrashed?: boolean | undefined;
  /** Whether a node may still wait for a reply. Only then does an observer need to report waits. */
  readonly mayWait?: boolean;
  readonly isRealTime?: boolean;
}

/** The name of a site's function if it has none. */
export const ANONYMOUS = "(anonymous)";

/** The line that has allocated memory. Some runtimes know a function, a class or a variable instead. */
export interface Site extends Place {
  /** The function or the class, if the line is not that of the allocation. */
  name?: string;
  /**
   * The dependency's function that the line has called, such as "Node.Send". The name has
   * its full path only if the memory is a leaky library's table of calls, or an entry in it.
   */
  calls?: string;
  /**
   * The word for the site's objects if they aren't data, such as "goroutine" or
   * "task".
   */
  unit?: string;
  /** The package or crate inside which the memory was allocated. Other code may hold that memory. */
  dependency?: string | undefined;
  /** The variable that holds the memory. The line first assigns it, and the objects are its entries. */
  variable?: string;
}

/** A parsed line of a probe's report. */
export type ProbeLine =
  /** The live memory of one site. `objects` is 0 if the probe only samples. */
  | { site: Site; objects: number; bytes: number }
  /** The end of a report, and the name of its runtime. */
  | { end: string }
  /** The probe's own error, after which it tries again. */
  | { failed: string }
  | { ignored: true };

/** A well-known library that leaks the callback of each RPC whose reply is lost. */
export interface LeakyLibrary {
  language: "Go" | "Rust";
  /** A text that only programs with that leak contain. */
  mark: string;
  /**
   * Matches {@linkcode Site.calls} only for the library's table and its entries,
   * and captures the function's name.
   */
  calls: RegExp;
  /** Explains the leak. `call` is the name that `calls` has captured, if any. */
  cause(call?: string): string;
  fix: string;
  /** The fix in full, in Markdown. */
  details: string;
}

/** Advice in the language's terms. */
export interface Advice {
  /** A command that builds a program before it starts it, such as "go run". */
  launcher?: string;
  /** A function that makes a program in WebAssembly yield forever, and a sentence that says so. */
  yielding?: { symbol: string; reason: string };
  /** Imports that show a build for browsers, and the change that avoids them. */
  browserBuild?: { imports: RegExp; fix: string };
  /** A sentence on a common reason for rounded ids. */
  rounding?: string;
  /** A sentence on a common reason for a second reply to `init`. */
  secondInit?: string;
  /** The errors that beginners meet, in a crash or in a node's log. */
  knownErrors?: readonly KnownError[];
}

/** An error whose text is enough to say what to change. */
export interface KnownError {
  error: RegExp;
  /** The text after "Fix:", without a full stop. */
  fix: string;
}
