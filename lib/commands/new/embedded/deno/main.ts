#!/usr/bin/env -S deno run
/** Runs the node on stdin and stdout, and logs to stderr. --help lists the options. */
import { run } from "@gyre/node/stdio";
import { setUp } from "./node.ts";

Deno.exit(await run(setUp));
