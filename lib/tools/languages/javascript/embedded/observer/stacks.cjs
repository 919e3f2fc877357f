/** Captures stacks, and hooks functions without changing their results. */
const { fileURLToPath } = require("node:url");

const MAX_CALLS = 40;
/** Matches the observer's files, and most packages, which are not worth recording. Gyre leaves out the others. */
const LIBRARY = /[/\\](node_modules|deno\/npm|gyre_observer)[/\\]/;

/**
 * Matches the files of Gyre's library that serve a node. Their callers only start the program.
 * A project may have an older copy of the library, without `core/`.
 */
const SERVING = /\/lib\/(core\/)?stdio\/\w+\.[jt]s$/;

const isDeno = "deno" in process.versions;

/** The different stacks so far, and the index of each by its text. */
const stacks = [];
const indices = new Map();

/** Returns the path of a script, if that may be the user's. */
function ownPath(name) {
  if (!/^(file:|\/|\w:\\)/.test(name) || LIBRARY.test(name)) return undefined;
  return name.startsWith("file:") ? fileURLToPath(name) : name;
}

/** Returns the file of a call with forward slashes. Deno gives a path on Windows, and not a URL. */
function fileOf(site) {
  return site?.getFileName()?.replaceAll("\\", "/") ?? "";
}

function callSites(limit = MAX_CALLS) {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Error.prepareStackTrace = (_error, sites) => sites;
    Error.stackTraceLimit = limit;
    return new Error().stack;
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}

/** Returns the present calls, without those that have only started Gyre's library. */
function nodeCalls() {
  const sites = callSites();
  const end = sites.findIndex((site) => SERVING.test(fileOf(site)));
  return end === -1 ? sites : sites.slice(0, end);
}

function stackIndex(sites = nodeCalls()) {
  const calls = sites.map((
    site,
  ) => [
    ownPath(site.getFileName()),
    site.getLineNumber(),
    site.getColumnNumber(),
    site.isAsync(),
  ])
    .filter(([file]) => file);
  const key = calls.join();
  if (!indices.has(key)) indices.set(key, stacks.push(calls) - 1);
  return indices.get(key);
}

function guarded(step) {
  return (...args) => {
    try {
      step(...args);
    } catch {
      // An error of the observer must not reach the program.
    }
  };
}

/** Calls a listener with the result and the arguments of each successful call of a method. */
function after(object, name, listener) {
  const notify = guarded(listener);
  object[name] = new Proxy(object[name], {
    apply(method, self, args) {
      const result = Reflect.apply(method, self, args);
      notify(result, ...args);
      return result;
    },
  });
}

module.exports = {
  after,
  callSites,
  fileOf,
  guarded,
  isDeno,
  nodeCalls,
  ownPath,
  stackIndex,
  stacks,
};
