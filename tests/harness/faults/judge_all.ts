/** Judges all faults of a run, prints its progress, and stores it for `--resume`. */
import { plural } from "../../../lib/util/plural.ts";
import { Progress } from "../progress.ts";
import type { Checkout } from "./checkout.ts";
import { Copy, shareOut } from "./copy.ts";
import { EQUIVALENT } from "./equivalent.ts";
import { type Fault, idOf } from "./fault.ts";
import { findReach, type Reach, testsAt } from "./reach.ts";
import { describeVerdict, type Judged } from "./report.ts";
import { Trials, type Verdict } from "./trial.ts";

export interface RunOptions {
  testFiles: readonly string[];
  /** The number of copies that work at once. */
  jobs: number;
  resumes: boolean;
}

interface Stored {
  /** It has a single step, "reach". */
  reaches: Progress<Reach>;
  verdicts: Progress<Verdict>;
}

export async function judgeAll(
  checkout: Checkout,
  faults: readonly Fault[],
  { testFiles, jobs, resumes }: RunOptions,
): Promise<Judged[]> {
  const inputs = [checkout.snapshot, faults.map(idOf), testFiles];
  const { reaches, verdicts } = openStored(JSON.stringify(inputs), resumes);
  const copies = Array.from({ length: jobs }, () => new Copy(checkout));

  let reach = reaches.done.get("reach");
  if (!reach) {
    console.log(`== finding the tests of ${plural(faults.length, "fault")}`);
    reach = await findReach(checkout, copies, faults, testFiles, (done) => {
      console.log(`${done}/${testFiles.length} test files`);
    });
    reaches.done.set("reach", reach);
    reaches.save();
  }

  console.log("== planting the faults");
  const trials = new Trials(checkout);
  const judged: Judged[] = [];
  await shareOut(
    copies,
    [...faults.entries()],
    async (copy, [index, fault]) => {
      let verdict = verdicts.done.get(idOf(fault));
      if (!verdict) {
        verdict = await trials.judge(copy, fault, testsAt(reach, index));
        verdicts.done.set(idOf(fault), verdict);
        verdicts.save();
        const position = `${verdicts.done.size}/${faults.length}`;
        console.log(`${position} ${describeVerdict(fault, verdict)}`);
      }
      const source = checkout.read(fault.file);
      const reason = EQUIVALENT[fault.file]?.[fault.name];
      judged[index] = { fault, verdict, source, reason };
    },
  );
  return judged;
}

function openStored(inputs: string, resumes: boolean): Stored {
  const reaches = new Progress<Reach>("dist/faults-reach.json", inputs);
  const verdicts = new Progress<Verdict>("dist/faults-verdicts.json", inputs);
  if (!resumes) {
    console.log("== after an interruption, repeat this command with --resume");
  } else if (reaches.resume()) {
    verdicts.resume();
  } else {
    console.log(
      "== starting anew: the previous run had other files, faults or tests",
    );
  }
  verdicts.save();
  return { reaches, verdicts };
}
