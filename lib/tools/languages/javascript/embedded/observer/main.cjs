/** Starts the observer, and writes its report. `../../report.ts` has the report's type. */
const fs = require("node:fs");

/** `../../observer.ts` fills these in. */
const { isStuck, hasCrashed, mayWait, isRealTime, maxRecorded } = "<settings>";
/** Loops may cause many reports, so those have only the first writes. */
const EARLY_WRITES = 1000;
const POLL_MS = 20;

/** Calls `report` when Gyre asks for it. */
function onRequest(folder, report) {
  if (!isRealTime) return process.on("SIGQUIT", report);
  fs.writeFileSync(`${folder}/watching`, "");
  const { setInterval, clearInterval } = require("node:timers");
  const timer = setInterval(() => {
    if (!fs.existsSync(`${folder}/end`)) return;
    clearInterval(timer);
    report();
  }, POLL_MS);
  timer.unref();
}

function start() {
  const folder = process.env.GYRE_REPORTS;
  const path = `${folder}/${process.pid}.json`;
  const { guarded, isDeno, stacks } = require("./stacks.cjs");
  const { enableDebugger, scripts } = require("./inspector.cjs");
  const { hasSent, watchWrites } = require("./writes.cjs");
  const writes = watchWrites(maxRecorded);
  const handlers = require("./library.cjs").watchLibrary();
  const waits = mayWait ? require("./waits.cjs").watchWaits() : () => ({});
  const common = {
    runtime: "JavaScript",
    isMapped: isDeno,
    stacks,
    scripts,
    handlers,
  };
  const save = (fields) =>
    fs.writeFileSync(path, JSON.stringify({ ...common, ...fields }));
  if (isStuck) {
    require("./loops.cjs").watchLoops((running) =>
      save({ running, writes: writes.slice(0, EARLY_WRITES) })
    );
  }
  const { watchEnds } = require("./ends.cjs");
  // This comes last, because code that is loaded later makes each reading slower.
  const readCoverage = require("./coverage.cjs")
    .watchCoverage(`${folder}/../clock`);
  function saveAll(fields) {
    const coverage = readCoverage();
    enableDebugger();
    save({ coverage, writes, ...waits(writes), ...fields });
  }
  watchEnds(saveAll, hasCrashed);
  onRequest(
    folder,
    guarded(() => {
      saveAll({});
      // A launcher such as npm must stay until the node has reported.
      if (hasSent()) process.reallyExit(0);
    }),
  );
}

try {
  if (require("node:worker_threads").isMainThread) start();
} catch {
  // The runtime has refused a permission, and Gyre goes on without a report.
}
