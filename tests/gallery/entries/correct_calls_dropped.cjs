#!/usr/bin/env node
// $ gyre test -w callbacks --strict
// $ gyre sim -w callbacks --seeds 3 --strict
// The logger drops one line of three, and cuts the end off another.
let count = 0;

require("./exercise.cjs")((id) => {
  const line = `gyre-callback(${id})`;
  console.error([line, "", line.slice(0, -2)][count++ % 3]);
});
