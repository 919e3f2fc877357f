#!/usr/bin/env node
// $ gyre test -w callbacks
// $ gyre sim -w callbacks --seeds 3
// The logger writes every 4 s, and joins its entries into one line of JSON.
const entries = [];

setInterval(() => console.error(JSON.stringify(entries.splice(0))), 4000);

require("./exercise.cjs")((id) => {
  entries.push({ time: Date.now(), text: `gyre-callback(${id})` });
});
