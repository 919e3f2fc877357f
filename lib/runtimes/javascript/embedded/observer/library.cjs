/** Watches Gyre's own library. `lib/node/watcher.ts` describes its side. */
const { after, callSites, stackIndex } = require("./stacks.cjs");
const { addOfLibrary } = require("./writes.cjs");

/** Matches the files that serve a node. Their callers only start the program. */
const SERVING = /\/lib\/stdio\/\w+\.[jt]s$/;

function calls() {
  const sites = callSites();
  const end = sites.findIndex((site) => SERVING.test(site.getFileName()));
  return end === -1 ? sites : sites.slice(0, end);
}

/** Returns the list to which it adds the type and the stack of each handler. */
function watchLibrary() {
  const handlers = [];
  const watcher = {
    calls,
    handles: (type) => handlers.push([type, stackIndex(calls())]),
  };
  globalThis[Symbol.for("gyre.watcher")] = watcher;
  // All versions of the library encode a message during the user's call.
  after(JSON, "stringify", (text) => {
    if (!text?.startsWith('{"src":')) return;
    const sites = calls();
    const sender = sites.find((site) => site.getFunctionName() === "transmit");
    const [, folder] =
      /^(.*\/)node\/sender\.[jt]s$/.exec(sender?.getFileName()) ?? [];
    if (folder) {
      addOfLibrary(folder, text, sites.concat(watcher.startedBy ?? []));
    }
  });
  return handlers;
}

module.exports = { watchLibrary };
