import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { problemWithProgram } from "../../../lib/tools/process/program_file.ts";
import { test, variable } from "../../support/permissions.ts";

test({
  name: "a program for another system or processor is named as such",
  ignore: Deno.build.os !== "linux" ||
    variable("WSL_DISTRO_NAME") !== undefined,
  fn() {
    const path = Deno.makeTempFileSync();
    Deno.chmodSync(path, 0o755);
    const targetOf = (hex: string) => {
      Deno.writeFileSync(path, Buffer.from(hex.padEnd(128, "0"), "hex"));
      return /is a program for (.*), not/.exec(problemWithProgram(path)!)?.[1];
    };
    const elf = (abi: string, processor: string) =>
      `7f454c46020101${abi}${"0".repeat(16)}0200${processor}`;
    assertEquals(
      ["cffaedfe0c", "4d5a9000", elf("09", "3e"), elf("00", "16")].map(
        targetOf,
      ),
      ["macOS", "Windows", "another Unix", "s390x"],
    );
    assertEquals(problemWithProgram(Deno.execPath()), undefined);
    Deno.removeSync(path);
  },
});
