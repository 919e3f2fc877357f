/** Watches Gyre's own library. `lib/core/node/watcher.ts` describes its side. */
const { after, fileOf, nodeCalls, stackIndex } = require("./stacks.cjs");
const { addOfLibrary } = require("./writes.cjs");

/** Matches the file in which the library sends a message, and captures the folder of its core. */
const SENDER = /^(.*\/)node\/sender\.[jt]s$/;

/**
 * Returns the folder of the library's core, if the library is sending a message in these calls.
 * A project may have any version of the library, so only the name of an exported function is certain.
 */
function findSendingLibrary(sites) {
  const encodeAt = sites.findIndex((site) =>
    site.getFunctionName() === "encode"
  );
  if (encodeAt === -1) return undefined;
  const caller = sites[encodeAt + 1];
  return SENDER.exec(fileOf(caller))?.[1];
}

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
    const folder = findSendingLibrary(sites);
    if (folder) {
      addOfLibrary(folder, text, sites.concat(watcher.startedBy ?? []));
    }
  });
  return handlers;
}

module.exports = { watchLibrary };
