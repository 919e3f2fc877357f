/** Starts the observer, and writes its report. `../../report.ts` has the report's type. */
const fs = require("node:fs");

/** `../../observer.ts` fills these in. */
const { isStuck, maxRecorded } = "<settings>";
/** Loops may cause many reports, so those have only the first writes. */
const EARLY_WRITES = 1000;

function start() {
  const path = `${process.env.GYRE_REPORTS}/${process.pid}.json`;
  const { guarded, stacks } = require("./stacks.cjs");
  const { countedScripts, scripts } = require("./inspector.cjs");
  const writes = require("./writes.cjs").watchWrites(maxRecorded);
  const waiting = isStuck ? require("./waits.cjs").watchWaits() : () => [];
  const common = {
    runtime: "JavaScript",
    isMapped: "deno" in process.versions,
    stacks,
    scripts,
  };
  const save = (fields) =>
    fs.writeFileSync(path, JSON.stringify({ ...common, ...fields }));
  if (isStuck) {
    require("./loops.cjs").watchLoops((running) =>
      save({ running, writes: writes.slice(0, EARLY_WRITES) })
    );
  }
  process.on(
    "SIGQUIT",
    guarded(() => {
      save({
        isFinal: true,
        writes,
        waiting: waiting(writes),
        scripts: countedScripts(),
      });
      // A launcher such as npm must stay until the node has reported.
      if (writes.some(([, text]) => text.startsWith("{"))) {
        process.reallyExit(0);
      }
    }),
  );
}

try {
  if (require("node:worker_threads").isMainThread) start();
} catch {
  // The runtime has refused a permission, and Gyre goes on without a report.
}
