/** Real programs that a wait could make look wrong. `deno task verify leaks` has more seeds. */
import { byForm } from "../../support/form.ts";
import { succeed } from "../../support/succeed.ts";

const QUICK = ["unusual/raft", "unusual/generations", "unusual/metrics"];
const SLOW = [
  "unusual/journal",
  "unusual/ticks",
  "unusual/ids",
  "python/until-outage",
];

Deno.test("the waits of gyre leaks neither make nor hide a leak in real programs", async () => {
  const names = byForm(QUICK, [...QUICK, ...SLOW]).join();
  const script = [
    "tests/tools/leaks/verdicts.ts",
    "--seeds=1",
    "--only",
    names,
  ];
  await succeed([Deno.execPath(), "run", "-A", ...script]);
});
