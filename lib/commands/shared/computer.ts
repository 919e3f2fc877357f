/** The ways in which commands use this computer. They are in one object, so that tests can replace them. */
import { measureCapacity, staysFree } from "../../tools/process/capacity.ts";
import { lackOfNative } from "../../tools/process/native/open.ts";
import { openMachine } from "../../tools/process/open_machine.ts";
import { createStore } from "../../tools/report/store/store.ts";

export const computer = {
  createStore,
  lackOfNative,
  measureCapacity,
  openMachine,
  staysFree,
};
