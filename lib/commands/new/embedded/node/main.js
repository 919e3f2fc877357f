#!/usr/bin/env node
/** Runs the node on stdin and stdout, and logs to stderr. --help lists the options. */
import process from "node:process";
import { run } from "@gyre/node/stdio";
import { setUp } from "./node.mjs";

process.exit(await run(setUp));
