#!/usr/bin/env node
// $ gyre test 4 --time-limit 3 --rate 10 --node-count 2
const node = require("./node.cjs");

let own = 0;
let other = 0;

setInterval(() => node.send(node.next, { type: "total", own }), 400);

node.on("add", ({ delta }) => void (own += delta));
// Bug: a total is added as if it were a delta.
// Repair: node.on("total", (body) => void (other = body.own));
node.on("total", (body) => void (other += body.own));
node.on("read", () => ({ value: own + other }));
