/** Talks to V8's inspector, and gets the user's scripts from it. */
const { callSites, guarded, ownPath } = require("./stacks.cjs");

const session = new (require("node:inspector").Session)();
const scripts = [];
/** Matches all that V8 counts as the end of a line. */
const LINE_BREAK = /\r\n|[\r\n\u2028\u2029]/;
/** Deno's function that delivers the inspector's replies. */
let deliver;
let scriptListener;

/** Returns the reply at once. Deno would wait for the next tick, which never comes in an endless loop. */
function post(method, parameters) {
  const { nextTick } = process;
  let reply;
  if (process.versions.deno) process.nextTick = (step) => deliver = step;
  try {
    session.post(method, parameters, (_error, result) => reply = result);
  } finally {
    process.nextTick = nextTick;
  }
  deliver?.();
  return reply;
}

/** Enables the debugger, which lists the past and future scripts. */
function enableDebugger() {
  if (session.listenerCount("Debugger.scriptParsed") > 0) return;
  session.on(
    "Debugger.scriptParsed",
    guarded(({ params }) => {
      const { scriptId, url, sourceMapURL: mapUrl } = params;
      const file = ownPath(url);
      if (!file) return;
      const code = post("Debugger.getScriptSource", { scriptId }).scriptSource;
      if (code.startsWith("(gyreMark)")) return;
      const origins = process.versions.deno && originsInDeno(url, code);
      scripts.push({ scriptId, file, code, mapUrl, origins });
      scriptListener?.(scriptId, code);
    }),
  );
  session.on("Debugger.paused", () => post("Debugger.resume"));
  post("Debugger.enable");
}

/** Calls a listener with each script of the user that is loaded from now on. */
function onScript(listener) {
  scriptListener = listener;
  enableDebugger();
}

/** Calls a listener at each pause, before the program goes on. */
function onPause(listener) {
  session.on("Debugger.paused", guarded(({ params }) => listener(params)));
  enableDebugger();
}

/**
 * Deno keeps its source maps to itself, but applies them to stacks. So a script
 * with the same name captures a stack at the first word of each line.
 */
function originsInDeno(filename, code) {
  const columns = code.split(LINE_BREAK).map((text) =>
    /^\s*(\/[/*]|\* )/.test(text) ? -1 : text.search(/\w/)
  );
  const marks = columns.map((column) =>
    column < 0 ? "[]," : `${" ".repeat(column)}gyreMark(${column}),`
  );
  const markAll = require("node:vm").runInThisContext(
    `(gyreMark) => [\n${marks.join("\n")}]`,
    { filename, lineOffset: -1 },
  );
  return markAll((column) => {
    const site = callSites(3)[2];
    return [[column, ownPath(site.getFileName()), site.getLineNumber()]];
  });
}

session.connect();

module.exports = {
  enableDebugger,
  LINE_BREAK,
  onPause,
  onScript,
  post,
  scripts,
};
