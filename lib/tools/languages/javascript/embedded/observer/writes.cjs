/** Records the writes to stdout, each with its stack. */
const { Buffer } = require("node:buffer");
const fs = require("node:fs");
const { after, callSites, fileOf, guarded, stackIndex } = require(
  "./stacks.cjs",
);

const writes = [];
/** The number of characters that may still be recorded. */
let room;
/** The folder of Gyre's library, once that has sent a message. */
let library;
let hasMessage = false;

function textOf(data, length) {
  return typeof data === "string"
    ? data
    : Buffer.from(data.subarray(0, length)).toString();
}

/** Whether the process has sent a message. A launcher such as npm never does. */
function hasSent() {
  return hasMessage;
}

function add(text, sites) {
  hasMessage ||= text.startsWith("{");
  if ((room -= text.length) < 0) return undefined;
  writes.push([stackIndex(sites), text]);
  return writes.at(-1);
}

function record(text) {
  const sites = callSites();
  const files = sites.map(fileOf);
  // One hooked function may call another, and the library's messages are recorded already.
  const isNested =
    sites.filter((site, i) =>
      site.getFunctionName() === "apply" && files[i] === files[0]
    ).length > 1;
  const isRecorded = library &&
    files.find((file) => file.startsWith(library))?.startsWith(
      `${library}stdio/`,
    );
  return isNested || isRecorded ? undefined : add(text, sites);
}

/** Creating a stream may change the mode of stdout, so the listener waits until the program uses it. */
function onFirstUse(object, name, listener) {
  const property = Object.getOwnPropertyDescriptor(object, name);
  if (!property.get) return listener(object[name]);
  let isUsed = false;
  after(property, "get", (stream) => {
    if (!isUsed) listener(stream);
    isUsed = true;
  });
  Object.defineProperty(object, name, property);
}

function watchDeno(deno) {
  const { stdout, internal } = deno;
  const { format } = require("node:util");
  const inspect = deno[internal].inspectArgs ??
    ((args) => format(...args));
  for (const name of ["log", "info", "debug"]) {
    after(console, name, (_, ...args) => record(`${inspect(args)}\n`));
  }
  after(stdout, "writeSync", (length, data) => record(textOf(data, length)));
  after(stdout, "write", (written, data) => {
    const write = record(textOf(data));
    // The program will write the rest again.
    written.then((length) => {
      if (write && length < data.length) write[1] = textOf(data, length);
    }, () => {});
  });
  onFirstUse(Object.getPrototypeOf(stdout), "writable", (stream) => {
    after(stream, "getWriter", (writer) => {
      after(writer, "write", (_, data) => record(textOf(data)));
    });
  });
}

/** Records a message that Gyre's library has encoded. It will write that later, in a batch. */
function addOfLibrary(folder, line, sites) {
  library = folder;
  add(`${line}\n`, sites);
}

/** Returns the list to which it adds the writes. */
function watchWrites(maxRecorded) {
  room = maxRecorded;
  onFirstUse(process, "stdout", (stream) => {
    after(stream, "write", (_, data) => record(textOf(data)));
  });
  after(fs, "writeSync", (length, fd, data, offset) => {
    if (fd !== 1) return;
    const bytes = typeof data === "string"
      ? Buffer.from(data)
      : data.subarray(offset?.offset ?? offset);
    record(textOf(bytes, length));
  });
  after(fs, "writeFileSync", (_, fd, data) => fd === 1 && record(textOf(data)));
  if (process.versions.deno) watchDeno(Deno);
  guarded(require("node:module").syncBuiltinESMExports)(); // it throws in Deno 2.7
  return writes;
}

module.exports = { addOfLibrary, hasSent, watchWrites };
