/** Prints the events of a child that closes its stdout, and ends only when it is told to. */
import { system } from "../../../lib/tools/system/system.ts";

const CHILD = `
  console.log("hello");
  const { symbols } = Deno.dlopen("kernel32.dll", {
    GetStdHandle: { parameters: ["i32"], result: "usize" },
    CloseHandle: { parameters: ["usize"], result: "i32" },
  });
  symbols.CloseHandle(symbols.GetStdHandle(-11));
  Deno.stdout.close();
  console.error("closed");
  Deno.stdin.readSync(new Uint8Array(1));
`;

const { child, streams } = system.spawn(Deno.execPath(), ["eval", CHILD], {});
streams.stdout.on("data", (bytes) => console.log(String(bytes).trim()));
streams.stdout.once("end", () => console.log("end"));
streams.stderr.once("data", () => streams.stdin.end()).resume();
child.once("exit", () => console.log("exit"));
