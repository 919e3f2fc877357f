/**
 * Controls the code that watches the callbacks of the exercise's method
 * `async_rpc`. That code is in `embedded/_gyre_callbacks/`.
 *
 * It adds one line of JSON for each `CallbackEvent` to a file, the record. The
 * node's log stays as it is, and the program may redirect its stderr. If the
 * code may have missed an event, it removes the file.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CallbackEvent } from "../../../testing/checkers/callback_events.ts";
import { WATCH_VARIABLE } from "../../../util/call_line.ts";
import { orElse } from "../../../util/or_else.ts";
import type { Variables } from "../runtime.ts";
import { textOf } from "../shared/folders.ts";
import { installModules } from "./probe.ts";

/** Matches the embedded files that the watch needs. */
const FILES = /sitecustomize|_gyre_(files|isolation|callbacks)/;
const RECORD = "callbacks.jsonl";

/** The record of all nodes of one run. */
export interface CallbackRecord {
  /** Adds the variables that make Python load the code. */
  load(env: Variables): Variables;
  /** Returns the events so far, or none if the record is incomplete. */
  read(): CallbackEvent[];
}

/** Writes the code and an empty record into a folder. */
export function installCallbackWatch(folder: string): CallbackRecord {
  const loadModules = installModules(folder, FILES);
  const path = join(folder, RECORD);
  writeFileSync(path, "");
  // A node may be in the middle of writing the last line.
  const readLines = () => textOf(path).split("\n").slice(0, -1);
  return {
    load: (env) => ({ ...loadModules(env), [WATCH_VARIABLE]: path }),
    read: () => orElse(() => readLines().map((line) => JSON.parse(line)), []),
  };
}
