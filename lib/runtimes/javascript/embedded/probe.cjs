/**
 * The probe for Node.js and Deno. lib/runtimes/shared/probe.ts describes the protocol.
 * `../probe.ts` fills in the two strings in angle brackets.
 */
const fs = require("node:fs");

const REQUESTS = "<requests>";
const V8_FLAGS = "<flags>";
const POLL_MS = 500;

/** These match the URL of a dependency's module, and capture the dependency's name. */
const DEPENDENCIES = [
  /.*node_modules\/((?:@[^/]+\/)?[^/]+)/,
  /\/npm\/[^/]+\/((?:@[^/]+\/)?[^/]+)\/\d+\.\d+\.\d/, // in Deno's cache
  /^https:\/\/jsr\.io\/(@[^/]+\/[^/]+)/,
  /^https?:\/\/([^?]*?[^/](?=@)|[^/]+)/,
];

const SOURCE_FILE = /^(file:|https?:|\/|\w:\\)/;
/** The tables for input and output are the runtime's own. */
const RUNTIME_IO =
  /^ext:core\/|^node:(net|internal\/(streams|console|process))/;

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

/** Returns the site that a frame's memory counts for, given the site of its caller. */
function siteOf({ url, lineNumber, functionName }, caller) {
  if (RUNTIME_IO.test(url)) return undefined;
  if (!SOURCE_FILE.test(url)) return caller;
  const dependency = DEPENDENCIES
    .map((pattern) => pattern.exec(url.replaceAll("\\", "/"))?.[1])
    .find(Boolean);
  const name = functionName || "(anonymous)";
  if (dependency && caller?.isOwn) {
    // The user's function stays the site, with the first function that it has called.
    return caller.dependency ? caller : { ...caller, calls: name, dependency };
  }
  const path = url.startsWith("file:")
    ? require("node:url").fileURLToPath(url)
    : url;
  // Removing types moves the lines.
  const line = /tsx?$/.test(path) ? "" : lineNumber + 1;
  return { path, line, name, dependency, isOwn: !dependency };
}

function report(_error, { profile }) {
  const live = new Map();
  const visit = ({ callFrame, selfSize, children }, caller) => {
    if (callFrame.url.endsWith("/gyre_probe.cjs")) return;
    const site = siteOf(callFrame, caller);
    if (site && selfSize) {
      const { path, line, name, calls, dependency } = site;
      const fields = [path, line, name, calls, "", dependency].join("\t");
      live.set(fields, (live.get(fields) ?? 0) + selfSize);
    }
    for (const child of children) visit(child, site);
  };
  visit(profile.head);
  for (const [fields, bytes] of live) print(0, bytes, fields);
  print("end", "JavaScript");
}

function start() {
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
