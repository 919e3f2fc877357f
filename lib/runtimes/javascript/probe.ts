/** The probe for Node.js and Deno: V8's sampling heap profiler, which knows functions but no lines. */
import { existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import process from "node:process";
import type { Probe } from "../runtime.ts";
import { PROBE_FILE, PROBE_MARK, PROBE_POLL_MS } from "../shared/probe.ts";
import { denoWrapper, nodeWrapper, withPermissions } from "./wrappers.ts";

/** Compiled code would be memory of the user's functions that appears late, and inlining moves allocations. */
const V8_FLAGS = [
  "--no-opt",
  "--no-maglev",
  "--no-sparkplug",
  "--no-flush-bytecode",
  "--no-lazy-feedback-allocation",
];

/** These match the URL of a dependency's module, and capture the dependency's name. */
const DEPENDENCIES = [
  /.*node_modules\/((?:@[^/]+\/)?[^/]+)/,
  /\/npm\/[^/]+\/((?:@[^/]+\/)?[^/]+)\/\d+\.\d+\.\d/, // in Deno's cache
  /^https:\/\/jsr\.io\/(@[^/]+\/[^/]+)/,
  /^https?:\/\/([^?]*?[^/](?=@)|[^/]+)/,
];

/** Gyre's binary ignores `NODE_OPTIONS`, so `deno_host.ts` loads this file from beside that of the requests. */
const sourceFor = (requests: string): string => `
const fs = require("node:fs");
function start() {
  // A node may give up its permissions later.
  const file = fs.openSync(${JSON.stringify(requests)});
  const session = new (require("node:inspector").Session)();
  session.connect();
  if (!process.versions.deno) require("node:v8").setFlagsFromString("${
  V8_FLAGS.join(" ")
}");
  require("node:net"); // nodes may load it late
  const print = (...fields) => fs.writeSync(2, "${PROBE_MARK}" + fields.join("\\t") + "\\n");
  // An error of the probe must not end the node.
  const guarded = (step) => (...args) => {
    try { step(...args); } catch (error) { print("failed", String(error).replace(/\\s+/g, " ")); }
  };
  const report = guarded((_, { profile }) => {
    const live = new Map();
    const visit = ({ callFrame: { url, lineNumber, functionName }, selfSize, children }, site, isOwn) => {
      if (url.endsWith("/gyre_probe.cjs")) return;
      if (/^(file:|https?:|\\/|\\w:\\\\)/.test(url)) {
        const dependency = [${DEPENDENCIES.join()}].map((one) => one.exec(url.replaceAll("\\\\", "/"))?.[1]).find(Boolean);
        const name = functionName || "(anonymous)";
        if (dependency && isOwn) {
          // The user's function stays the site, with the first function that it has called.
          if (!site.dependency) site = { ...site, calls: name, dependency };
        } else {
          const path = url.startsWith("file:") ? require("node:url").fileURLToPath(url) : url;
          // Removing types moves the lines.
          const line = /tsx?$/.test(path) ? "" : lineNumber + 1;
          [site, isOwn] = [{ path, line, name, dependency }, !dependency];
        }
      }
      // The tables for input and output are the runtime's own.
      if (/^ext:core\\/|^node:(net|internal\\/(streams|console|process))/.test(url)) [site, isOwn] = [];
      if (site && selfSize) {
        const fields = [site.path, site.line, site.name, site.calls, "", site.dependency].join("\\t");
        live.set(fields, (live.get(fields) ?? 0) + selfSize);
      }
      for (const child of children) visit(child, site, isOwn);
    };
    visit(profile.head);
    for (const [fields, bytes] of live) print(0, bytes, fields);
    print("end", "JavaScript");
  });
  require("node:v8").setFlagsFromString("--expose-gc");
  const collect = globalThis.gc ?? require("node:vm").runInNewContext("gc");
  let isSampling = false;
  const timer = setInterval(guarded(() => {
    // Loading modules is slow to profile, and leaks nothing.
    if (!isSampling) session.post("HeapProfiler.startSampling", { samplingInterval: 256 });
    isSampling = true;
    if (fs.readSync(file, new Uint8Array(64), 0, 64, null) > 0) {
      // V8 keeps the last 1,000 calls of the console for debuggers.
      session.post("Runtime.discardConsoleEntries");
      collect();
      session.post("HeapProfiler.getSamplingProfile", report);
    }
  }), ${PROBE_POLL_MS});
  process.versions.deno && typeof timer === "number" ? Deno["unrefTimer"](timer) : timer.unref();
}
try {
  if (require("node:worker_threads").isMainThread) start();
} catch {
  // The runtime has refused a permission, and Gyre goes on without a probe.
}
`;

const FILE = "gyre_probe.cjs";

export const probe: Probe = {
  condition: "in Node.js or Deno",
  wrap(folder, { bin, args, source }) {
    if (source) return undefined;
    if (/\\deno\.(exe|cmd)$/i.test(bin)) {
      return { bin, args: withPermissions(args, join(folder, PROBE_FILE)) };
    }
    // The user's own program may be called "node", so its wrapper stays off the PATH.
    const wrapper = wrapperOf(bin, folder, "bin");
    return wrapper === undefined ? undefined : { bin: wrapper, args };
  },
  install(folder) {
    writeFileSync(join(folder, FILE), sourceFor(join(folder, PROBE_FILE)));
    const paths = (process.env["PATH"] ?? "").split(delimiter);
    const wrappers = ["deno", "node"].flatMap((name) => {
      const path = paths.map((one) => join(one, name)).find(isProgram);
      const wrapper = path && wrapperOf(path, folder, name);
      return wrapper ? dirname(wrapper) : [];
    });
    return (env) => ({
      ...env,
      ...wrappers.length > 0 &&
        { PATH: [...wrappers, env["PATH"]].join(delimiter) },
      NODE_OPTIONS: `${optionFor(folder)} ${env["NODE_OPTIONS"] ?? ""}`.trim(),
      // V8 refuses an empty flag.
      DENO_V8_FLAGS: [...V8_FLAGS, env["DENO_V8_FLAGS"]].filter(Boolean).join(),
    });
  },
};

/** Writes a wrapper for Deno or Node.js into a new subfolder, and returns its path. Other programs get none. */
function wrapperOf(
  program: string,
  folder: string,
  subfolder: string,
): string | undefined {
  const name = basename(program);
  if (!["deno", "node"].includes(name) || process.platform === "win32") {
    return undefined;
  }
  const script = name === "deno"
    ? denoWrapper(program, join(folder, PROBE_FILE))
    : nodeWrapper(program, optionFor(folder));
  const wrapper = join(folder, subfolder, name);
  mkdirSync(dirname(wrapper));
  writeFileSync(wrapper, script, { mode: 0o755 });
  return wrapper;
}

function optionFor(folder: string): string {
  return `--require ${JSON.stringify(join(folder, FILE))}`;
}

function isProgram(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}
