#!/usr/bin/env node
// $ gyre test -w callbacks --strict
// The lines have the wrong ids, so some RPCs get two, and others none.
require("./exercise.cjs")((id) => {
  console.error(`gyre-callback(${id - id % 4})`);
});
