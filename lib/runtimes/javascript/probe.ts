/** The probe for Node.js and Deno: V8's sampling heap profiler, which knows functions but no lines. */
import { existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import process from "node:process";
import type { Probe } from "../runtime.ts";
import { PROBE_FILE, PROBE_MARK, PROBE_POLL_MS } from "../shared/probe.ts";
import { denoWrapper, nodeWrapper } from "./wrappers.ts";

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

/** Gyre's binary ignores `NODE_OPTIONS`, so `main.ts` loads this file from beside that of the requests. */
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
  const report = (_, { profile }) => {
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
  };
  require("node:v8").setFlagsFromString("--expose-gc");
  const collect = globalThis.gc ?? require("node:vm").runInNewContext("gc");
  let isSampling = false;
  const timer = setInterval(() => {
    // Loading modules is slow to profile, and leaks nothing.
    if (!isSampling) session.post("HeapProfiler.startSampling", { samplingInterval: 256 });
    isSampling = true;
    if (fs.readSync(file, new Uint8Array(64), 0, 64, null) > 0) {
      // V8 keeps the last 1,000 calls of the console for debuggers.
      session.post("Runtime.discardConsoleEntries");
      collect();
      session.post("HeapProfiler.getSamplingProfile", report);
    }
  }, ${PROBE_POLL_MS});
  process.versions.deno && typeof timer === "number" ? Deno["unrefTimer"](timer) : timer.unref();
}
try {
  if (require("node:worker_threads").isMainThread) start();
} catch {
  // The runtime has refused a permission, and Gyre goes on without a probe.
}
`;

export const probe: Probe = {
  install(folder, program) {
    const requests = join(folder, PROBE_FILE);
    const file = join(folder, "gyre_probe.cjs");
    const option = `--require ${JSON.stringify(file)}`;
    writeFileSync(file, sourceFor(requests));
    const paths = (process.env["PATH"] ?? "").split(delimiter);
    const wrappers = Object.entries({
      deno: (path: string) => denoWrapper(path, requests),
      node: (path: string) => nodeWrapper(path, option),
    }).flatMap(([name, scriptFor]) => {
      const write = (place: string, path: string): string => {
        const wrapper = join(folder, place, name);
        mkdirSync(dirname(wrapper));
        writeFileSync(wrapper, scriptFor(path), { mode: 0o755 });
        return wrapper;
      };
      if (process.platform === "win32") return [];
      // The user's own program may have that name, so it never gets onto the PATH.
      if (!program.source && basename(program.bin) === name) {
        program.bin = write("bin", program.bin);
      }
      const path = paths.map((one) => join(one, name)).find(isProgram);
      return path === undefined ? [] : dirname(write(name, path));
    });
    return (env) => ({
      ...env,
      ...wrappers.length > 0 &&
        { PATH: [...wrappers, env["PATH"]].join(delimiter) },
      NODE_OPTIONS: `${option} ${env["NODE_OPTIONS"] ?? ""}`.trim(),
      // V8 refuses an empty flag.
      DENO_V8_FLAGS: [...V8_FLAGS, env["DENO_V8_FLAGS"]].filter(Boolean).join(),
    });
  },
};

function isProgram(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}
