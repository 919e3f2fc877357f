#!/usr/bin/env node
// Solves challenge 1. The argument "crash", "wrong" or "leak" adds that fault.
import process from "node:process";
import { createInterface } from "node:readline";

const fault = process.argv[2];
const kept = [];

function handle(line) { // leaks here
  const message = JSON.parse(line);
  const { src, dest, body: { type, msg_id, echo } } = message;
  if (type === "echo" && fault === "crash") echo.reverse(); // crashes here
  if (fault === "leak") kept.push(message);
  const body = { type: `${type}_ok`, in_reply_to: msg_id, echo };
  const send = () =>
    console.log(JSON.stringify({ src: dest, dest: src, body }));
  if (type !== "echo" || fault !== "wrong") return send();
  body.echo = "wrong";
  send(); // is wrong here
}

createInterface({ input: process.stdin }).on("line", handle);
