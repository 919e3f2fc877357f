/** Watches Gyre's own library. `lib/core/node/watcher.ts` describes its side. */
const { after, fileOf, nodeCalls, stackIndex } = require("./stacks.cjs");
const { addOfLibrary } = require("./writes.cjs");

/** Returns the list to which it adds the type and the stack of each handler. */
function watchLibrary() {
  const handlers = [];
  const watcher = {
    calls: nodeCalls,
    handles: (type) => handlers.push([type, stackIndex()]),
  };
  globalThis[Symbol.for("gyre.watcher")] = watcher;
  // All versions of the library encode a message during the user's call.
  after(JSON, "stringify", (text) => {
    if (!text?.startsWith('{"src":')) return;
    const sites = nodeCalls();
    const sender = sites.find((site) => site.getFunctionName() === "transmit");
    const [, folder] = /^(.*\/)node\/sender\.[jt]s$/.exec(fileOf(sender)) ?? [];
    if (folder) {
      addOfLibrary(folder, text, sites.concat(watcher.startedBy ?? []));
    }
  });
  return handlers;
}

module.exports = { watchLibrary };
