#!/usr/bin/env node
// $ gyre test 1 --time-limit 1
const node = require("./node.cjs");

node.on("echo", ({ echo }) => {
  // Bug (quoted): it is a string.
  // Repair: if (typeof echo === "string") return { echo };
  if (typeof echo === "number") return { echo };
  const bytes = [...echo].map((char) => `0x${char.charCodeAt(0).toString(16)}`);
  console.error(`Exception handling RawMessage{${bytes.join(", ")}}`);
  return { type: "error", code: 13, text: "not a number" };
});
