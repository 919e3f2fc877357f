/** Python. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import process from "node:process";
import type { Frame, Runtime, Wait } from "./runtime.ts";
import { betweenThreads } from "./shared/blind_spots.ts";
import { PROBE_MARK, PROBE_POLL_MS, PROBE_VARIABLE } from "./shared/probe.ts";
import { borderOf, findCrash, placesOf } from "./shared/stacks.ts";

/** A frame of a traceback, or of `faulthandler`. */
const FRAME = /^ *File "(.*)", line (\d+)(?:,? in (.*))?$/;
const LIBRARY =
  /[/\\]lib(64)?[/\\](python|pypy)\d|Python\d*\\Lib\\|(site|dist)-packages|^<frozen/;
const LOCK = /^with [\w.[\], ]+:|[\w.[\]]+\.acquire\(\)/;

/** Python loads this from `PYTHONPATH`. It takes the place of the user's own, and then loads that. */
const PROBE = `
import gc, os, re, sys, threading, time, tracemalloc

def site_of(frames):
    site = None
    for file, line in frames:
        if file == __file__:
            return None
        if not re.search(r"${LIBRARY.source}", file):
            return file, line
        if site is None and "-packages" in file:
            site = file, line
    return site

def report():
    gc.collect()
    stacks, live = {}, {}
    for _, size, frames, *_ in tracemalloc._get_traces():
        stacks.setdefault(frames, []).append(size)
    for frames, sizes in stacks.items():
        live.setdefault(site_of(frames), []).extend(sizes)
    live.pop(None, None)
    for site, sizes in live.items():
        os.write(2, os.fsencode("${PROBE_MARK}%d\\t%d\\t%s\\t%d\\n" % (len(sizes), sum(sizes), *site)))
    os.write(2, b"${PROBE_MARK}end\\tPython\\n")

def watch(path, done=0):
    while True:
        time.sleep(${PROBE_POLL_MS / 1000})
        if os.stat(path).st_size > done:
            done = os.stat(path).st_size
            report()
        # Imports are slow to trace, and leak nothing.
        tracemalloc.is_tracing() or tracemalloc.start(10)

threading.Thread(target=watch, args=[os.environ["${PROBE_VARIABLE}"]], daemon=True).start()
sys.path.remove(os.path.dirname(__file__))
this = sys.modules.pop("sitecustomize")
try:
    import sitecustomize
except ImportError as error:
    sys.modules["sitecustomize"] = this
    if error.name != "sitecustomize":
        raise
`;

export const python: Runtime = {
  name: "Python",
  recognizes: ({ name }) => /^(python|pypy)[\d.]*t?$/i.test(name),
  blindSpots: (search) => betweenThreads(search, "n += 1"),
  scripts: {
    files: /\.py$/,
    main:
      /^(if __name__|for .*stdin|while |([\w.()]+\.)?(main|run|serve|start|loop)\w*\()/m,
    interpreter: [process.platform === "win32" ? "python" : "python3"],
    resolve: (path) =>
      spawnSync(path, ["-c", "import sys; print(sys.executable)"], {
        encoding: "utf8",
      }).stdout?.trim() || path,
  },
  variables: (env, virtual) => ({
    // A stuck node prints its stacks on SIGABRT.
    PYTHONFAULTHANDLER: "1",
    // The first run would differ from those that find its cache.
    ...virtual && { PYTHONDONTWRITEBYTECODE: "1" },
    ...env,
  }),
  crashIn: (log) => findCrash(log, (above) => placesOf(framesOf(above))),
  stacks: {
    signal: "SIGABRT",
    unit: "thread",
    heading: /^(Current thread|Thread) 0x/,
    framesOf,
    waitOf,
    // It prints this after 100 threads.
    isPartial: (dump) => dump.includes("..."),
  },
  probe: {
    install(folder) {
      const path = join(folder, "python");
      mkdirSync(path);
      writeFileSync(join(path, "sitecustomize.py"), PROBE);
      return (env) => ({
        ...env,
        PYTHONPATH: [path, env["PYTHONPATH"]].filter(Boolean).join(delimiter),
      });
    },
  },
};

function framesOf(lines: readonly string[]): Frame[] {
  return lines.flatMap((text) => {
    const [, file, line, name = "<module>"] = FRAME.exec(text) ?? [];
    if (file === undefined) return [];
    return { name, file, line: Number(line), isOwn: !LIBRARY.test(file) };
  });
}

/** Locks have no frames, so only the source shows that a line takes one. */
function waitOf(lines: readonly string[]): Wait | undefined {
  const [frame] = borderOf(framesOf(lines));
  const [call] = frame && LOCK.exec(sourceOf(frame)) || [];
  return frame && call
    ? { frame, call: call.replace(/:$/, ""), isLock: true }
    : undefined;
}

function sourceOf({ file, line }: Frame): string {
  try {
    return readFileSync(file!, "utf8").split("\n")[line! - 1]!.trim();
  } catch {
    return ""; // as for python -c
  }
}
