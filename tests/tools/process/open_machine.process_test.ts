import { assert, assertEquals } from "@std/assert";
import { join } from "node:path";
import {
  firstProcessId,
  idPoolOf,
} from "../../../lib/tools/process/process_ids.ts";
import { firstOfMonth } from "../../../lib/tools/process/node_clock.ts";
import {
  type MachineOptions,
  openMachine,
} from "../../../lib/tools/process/open_machine.ts";
import { VirtualTime } from "../../../lib/tools/process/virtual_time.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";
import { call, ERRNO_AT, store } from "../../support/process/assembler.ts";
import {
  CLOCK,
  DATA_AT,
  STDERR,
  withProgram,
  write,
} from "../../support/process/wasi_programs.ts";

/** Logs the wall clock and the process id. */
const PROGRAM = [
  call("clock_time_get", CLOCK.wall, 0n, DATA_AT),
  call("gyre.getpid"),
  store(DATA_AT + 8, { at: ERRNO_AT }),
  write(STDERR, DATA_AT, 12),
];

function runTwice(options: Partial<MachineOptions>) {
  return withProgram(PROGRAM, async (bin) => {
    const machine = await openMachine({ bin, seed: 1, ...options });
    const logFile = join(temporaryFolder(), "log");
    for (let i = 0; i < 2; i++) {
      await (await machine.start({ file: bin, logFile, onLine() {} })).exited;
    }
    machine.time.stop();
    machine.close();
    const log = new DataView(Deno.readFileSync(logFile).buffer);
    return {
      isVirtual: machine.time instanceof VirtualTime,
      dateMs: Number(log.getBigInt64(0, true) / 1_000_000n),
      ids: [8, 20].map((at) => log.getInt32(at, true)),
    };
  });
}

test("virtual time starts on its date, and each process gets its own id", async () => {
  const pace = { busyMs: 0, interleaves: false };
  const { isVirtual, dateMs, ids } = await runTwice({
    pace,
    date: "2024-03-05",
  });
  assertEquals(
    [isVirtual, new Date(dateMs).toISOString().slice(0, 19), ids],
    [
      true,
      "2024-03-05T00:00:00",
      [0, 1].map((index) => firstProcessId(idPoolOf(1), index)),
    ],
  );
  const earliestMs = Date.parse(firstOfMonth());
  assert((await runTwice({ pace })).dateMs >= earliestMs);
});

test("without a pace, WebAssembly runs in real time, whatever the date", async () => {
  const earliestMs = Date.now();
  const { isVirtual, dateMs } = await runTwice({ date: "2024-03-05" });
  assertEquals([isVirtual, dateMs >= earliestMs], [false, true]);
});
