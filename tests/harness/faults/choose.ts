/** Chooses the faults and the test files of a run. */
import { Random } from "../../../lib/util/random.ts";
import type { Checkout } from "./checkout.ts";
import type { Fault } from "./fault.ts";
import { testFolderOf } from "../mirror.ts";
import { listFaults } from "./list_faults.ts";

export const PRODUCT_FOLDERS: readonly string[] = ["lib", "playground"];

/** Faults in these files would change nothing that runs. */
const NOT_CODE = /\.d\.ts$|\/embedded\/|^lib\/tools\/util\/embedded\.ts$/;

/** These run with the `_test.ts` files. The gallery is the longest, so it starts first. */
const OTHER_TESTS = [
  "tests/gallery/gallery.slow.ts",
  "tests/harness/groups/examples.ts",
];

export interface Choice {
  /** The lines that get faults, by file. Without it, all lines do. */
  lines: ReadonlyMap<string, ReadonlySet<number>> | undefined;
  /** A part of the names of the faults. */
  only: string;
  /** The number of faults to draw. */
  sample: number;
  seed: number;
}

/** Whether a file is at a path, or in the folder at that path. */
export function isWithin(file: string, path: string): boolean {
  return file === path || file.startsWith(`${path}/`);
}

/** Whether a file belongs to the code that users run, rather than to its tests and tools. */
export function isProduct(file: string): boolean {
  return PRODUCT_FOLDERS.some((folder) => isWithin(file, folder));
}

/** Returns the files at a path in which faults can be planted. */
export function sourcesWithin(checkout: Checkout, path: string): string[] {
  return checkout.files.filter((file) =>
    isProduct(file) && isWithin(file, path) && /\.tsx?$/.test(file) &&
    !NOT_CODE.test(file)
  );
}

/** Returns faults of some files, in the order of their text. A seed always draws the same ones from the same code. */
export async function chooseFaults(
  checkout: Checkout,
  files: readonly string[],
  { lines, only, sample, seed }: Choice,
): Promise<Fault[]> {
  const candidates: Fault[] = [];
  for (const file of files) {
    if (lines && !lines.has(file)) continue;
    for (const fault of await listFaults(file, checkout.read(file))) {
      const isChanged = lines?.get(file)?.has(fault.line) ?? true;
      if (isChanged && fault.name.includes(only)) candidates.push(fault);
    }
  }
  const shuffled = new Random(seed, "faults").shuffle(candidates);
  const drawn = new Set(shuffled.slice(0, sample));
  return candidates.filter((fault) => drawn.has(fault));
}

/** Returns the fast tests and the gallery. */
export function allTestFiles(checkout: Checkout): string[] {
  return [
    ...OTHER_TESTS.filter((file) => checkout.files.includes(file)),
    ...checkout.files.filter((file) => /^tests\/.*_test\.ts$/.test(file)),
  ];
}

/** Returns the folder of tests that has the name of a fault's folder, or else the closest one above it. */
export function nearestFolder(
  fault: Fault,
  testFiles: readonly string[],
): string {
  return testFolderOf(
    fault.file,
    (folder) => testFiles.some((file) => isWithin(file, folder)),
  );
}
