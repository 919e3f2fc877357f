#!/usr/bin/env node
// $ gyre test -w callbacks
// $ gyre sim -w callbacks --seeds 3
// The log is written in blocks, and the last one is never flushed.
let buffer = "";

require("./exercise.cjs")((id) => {
  buffer += `gyre-callback(${id})\n`;
  if (buffer.length < 200) return;
  const end = buffer.lastIndexOf("\n", 200);
  console.error(buffer.slice(0, end));
  buffer = buffer.slice(end + 1);
});
