/** The entries that a value of `GYRE_ENTRY` picks. */
import { assertEquals, assertThrows } from "@std/assert";
import { type Names, pickNamesIn } from "./selection.ts";

const NAMES: Names = {
  entries: ["echo.cjs", "echo_silent.cjs", "flood_of_errors.cjs"],
  programs: ["flood.py", "wrong_echo.go"],
};

const pick = (wanted?: string) => pickNamesIn("entries", NAMES, wanted);

Deno.test("without GYRE_ENTRY, all entries of a folder run", () => {
  assertEquals(pick(), NAMES.entries);
});

Deno.test("GYRE_ENTRY: a name picks one entry, even if other names contain it", () => {
  assertEquals(pick("echo"), ["echo.cjs"]);
  assertEquals(pick("echo.cjs"), ["echo.cjs"]);
});

Deno.test("GYRE_ENTRY: any other value is a regular expression", () => {
  assertEquals(pick("^echo"), ["echo.cjs", "echo_silent.cjs"]);
  assertThrows(() => pick("*echo"), Error, "regular expression, got *echo");
});

Deno.test("GYRE_ENTRY: an unknown name is an error with a suggestion", () => {
  assertThrows(() => pick("echo_silnet"), Error, "Did you mean echo_silent?");
  assertThrows(() => pick("echo.py"), Error, "Did you mean echo?");
  assertThrows(() => pick("raft"), Error, "Name a file in tests/gallery/");
});

Deno.test("GYRE_ENTRY: an entry of the other folder is an error that names its command", () => {
  assertThrows(() => pick("flood"), Error, "`deno task verify gallery`");
  assertThrows(
    () => pickNamesIn("programs", NAMES, "echo"),
    Error,
    "`deno task test tests/gallery`",
  );
});
