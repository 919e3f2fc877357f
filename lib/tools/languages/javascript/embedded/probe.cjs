/**
 * The probe for Node.js and Deno. lib/tools/languages/shared/probe.ts describes the protocol.
 * `../probe.ts` fills in the two strings in angle brackets, and `../probe_sites.ts` reads the stacks.
 */
const fs = require("node:fs");

const REQUESTS = "<requests>";
const V8_FLAGS = "<flags>";
const POLL_MS = 500;
/** A stack keeps this many of its innermost calls, so that its line stays short. */
const MAX_CALLS = 20;

const SOURCE_FILE = /^(file:|https?:|\/|\w:\\)/;
/** The tables for input and output are the runtime's own. */
const RUNTIME_IO =
  /^ext:core\/|^node:(net|internal\/(streams|console|process))/;

const mappedLines = new Map();

function print(...fields) {
  fs.writeSync(2, `gyre-probe\t${fields.join("\t")}\n`);
}

/** Wraps a function, as an error of the probe must not end the node. */
function guarded(step) {
  return (...args) => {
    try {
      step(...args);
    } catch (error) {
      print("failed", String(error).replace(/\s+/g, " "));
    }
  };
}

/** Returns the first line of a function, or 0. Removing types moves the lines. */
function lineOf({ url, lineNumber, columnNumber }) {
  if (!/tsx?$/.test(url)) return lineNumber + 1;
  if (!process.versions.deno) return 0;
  const key = `${url}:${lineNumber}:${columnNumber}`;
  if (!mappedLines.has(key)) {
    // Deno applies its source map to the stack of any script with that name.
    const stack = require("node:vm").runInThisContext(
      `${" ".repeat(Math.max(0, columnNumber))}new Error().stack`,
      { filename: url, lineOffset: lineNumber },
    );
    mappedLines.set(key, Number(/:(\d+):\d+$/m.exec(stack)?.[1] ?? 0));
  }
  return mappedLines.get(key);
}

/** Adds a frame to its callers. Of consecutive calls in one file, the first and the last stay. */
function withFrame(callers, frame) {
  const { url, functionName } = frame;
  if (RUNTIME_IO.test(url)) return [];
  if (!SOURCE_FILE.test(url)) return callers;
  const isThird = callers.at(-1)?.[0] === url && callers.at(-2)?.[0] === url;
  return [
    ...callers.slice(1 - MAX_CALLS, isThird ? -1 : undefined),
    [url, lineOf(frame), functionName],
  ];
}

function report(_error, { profile }) {
  const live = new Map();
  const visit = ({ callFrame, selfSize, children }, callers) => {
    if (callFrame.url.endsWith("gyre_probe.cjs")) return;
    const calls = withFrame(callers, callFrame);
    if (calls.length > 0 && selfSize) {
      const stack = JSON.stringify(calls);
      live.set(stack, (live.get(stack) ?? 0) + selfSize);
    }
    for (const child of children) visit(child, calls);
  };
  visit(profile.head, []);
  for (const [stack, bytes] of live) {
    fs.writeSync(2, `gyre-heap\t${bytes}\t${stack}\n`);
  }
  print("end", "JavaScript");
}

/** A node may start a child with `2>&1`, and parse its output. Windows gives pipes no number. */
function isStderrStdout() {
  if (process.versions.deno) return false;
  const [stdout, stderr] = [1, 2].map((fd) => fs.fstatSync(fd));
  return stderr.ino !== 0 && stderr.ino === stdout.ino;
}

function start() {
  if (isStderrStdout()) return;
  // A node may give up its permissions later.
  const file = fs.openSync(REQUESTS);
  const session = new (require("node:inspector").Session)();
  session.connect();
  if (!process.versions.deno) require("node:v8").setFlagsFromString(V8_FLAGS);
  require("node:net"); // nodes may load it late
  require("node:v8").setFlagsFromString("--expose-gc");
  const collect = globalThis.gc ?? require("node:vm").runInNewContext("gc");
  let isSampling = false;
  const poll = () => {
    // Loading modules is slow to profile, and leaks nothing.
    if (!isSampling) {
      session.post("HeapProfiler.startSampling", { samplingInterval: 256 });
    }
    isSampling = true;
    if (fs.readSync(file, new Uint8Array(64), 0, 64, null) > 0) {
      // V8 keeps the last 1,000 calls of the console for debuggers.
      session.post("Runtime.discardConsoleEntries");
      collect();
      session.post("HeapProfiler.getSamplingProfile", guarded(report));
    }
  };
  const timer = setInterval(guarded(poll), POLL_MS);
  if (process.versions.deno && typeof timer === "number") {
    Deno["unrefTimer"](timer);
  } else timer.unref();
}

try {
  if (require("node:worker_threads").isMainThread) start();
} catch {
  // The runtime has refused a permission, and Gyre goes on without a probe.
}
