/** The probe for Node.js and Deno: V8's sampling heap profiler, which knows functions but no lines. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, delimiter, join } from "node:path";
import process from "node:process";
import { quoted } from "../../util/shell.ts";
import type { Probe } from "../runtime.ts";
import { PROBE_FILE, PROBE_MARK, PROBE_POLL_MS } from "../shared/probe.ts";

/** Compiled code would be memory of the user's functions that appears late, and inlining moves allocations. */
const V8_FLAGS = [
  "--no-opt",
  "--no-maglev",
  "--no-sparkplug",
  "--no-flush-bytecode",
  "--no-lazy-feedback-allocation",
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
      const isLibrary = /node_modules|^https?:|[/\\\\]deno[/\\\\]npm[/\\\\]/.test(url);
      if (/^(file:|https?:|\\/|\\w:\\\\)/.test(url) && !(isLibrary && isOwn)) {
        const path = url.startsWith("file:") ? require("node:url").fileURLToPath(url) : url;
        // Removing types moves the lines.
        const line = /tsx?$/.test(path) ? "" : lineNumber + 1;
        [site, isOwn] = [[path, line, functionName || "(anonymous)"].join("\\t"), !isLibrary];
      }
      // The tables for input and output are the runtime's own.
      if (/^ext:core\\/|^node:(net|internal\\/(streams|console|process))/.test(url)) [site, isOwn] = [];
      if (site && selfSize) live.set(site, (live.get(site) ?? 0) + selfSize);
      for (const child of children) visit(child, site, isOwn);
    };
    visit(profile.head);
    for (const [site, bytes] of live) print(0, bytes, site);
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
  // Deno has refused a permission, and Gyre goes on without a probe.
}
`;

/** Starts Deno with the two permissions that the probe needs. */
const wrapperFor = (deno: string, requests: string): string =>
  `#!/bin/sh
deno() { ${deno} "$@"; }
[ "$1" = run ] || deno "$@"
shift
case " $* " in
  *" -A "* | *" --allow-all "*) deno run "$@" ;;
  *" -R "* | *" --allow-read "*) deno run --allow-sys "$@" ;;
  *) deno run --allow-sys --allow-read=${quoted(requests)} "$@" ;;
esac
`;

export const probe: Probe = {
  install(folder, program) {
    const requests = join(folder, PROBE_FILE);
    const file = join(folder, "gyre_probe.cjs");
    const wrappers = join(folder, "bin");
    writeFileSync(file, sourceFor(requests));
    const paths = (process.env["PATH"] ?? "").split(delimiter);
    const isDeno = basename(program.bin) === "deno";
    const deno = isDeno
      ? program.bin
      : paths.map((one) => join(one, "deno")).find(existsSync);
    if (deno !== undefined) {
      const wrapper = join(wrappers, "deno");
      mkdirSync(wrappers);
      writeFileSync(wrapper, wrapperFor(`exec ${quoted(deno)}`, requests), {
        mode: 0o755,
      });
      if (isDeno) program.bin = wrapper;
    }
    return (env) => ({
      ...env,
      ...deno && { PATH: [wrappers, ...paths].join(delimiter) },
      NODE_OPTIONS: `--require ${JSON.stringify(file)} ${
        env["NODE_OPTIONS"] ?? ""
      }`.trim(),
      DENO_V8_FLAGS: [...V8_FLAGS, env["DENO_V8_FLAGS"] ?? []].flat().join(),
    });
  },
};
