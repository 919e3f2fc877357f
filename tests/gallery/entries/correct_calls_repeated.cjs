#!/usr/bin/env node
// $ gyre test -w callbacks
// The logger has two handlers, and both write to stderr.
const handlers = [console.error, console.error];

require("./exercise.cjs")((id) => {
  for (const handle of handlers) handle(`gyre-callback(${id})`);
});
