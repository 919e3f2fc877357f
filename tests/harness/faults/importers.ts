/** Finds the files that import a file. */
import { posix } from "node:path";
import { addToGroup } from "../../../lib/util/group_by.ts";
import type { Checkout } from "./checkout.ts";
import { isProduct } from "./choose.ts";
import { ts } from "./syntax.ts";

/** The files that may use a module's constants. */
export interface Users {
  /** The module itself, and the files of `lib/` and `playground/` that import it. */
  inProduct: Set<string>;
  /** The other files that import one of those, directly or through helpers. */
  inTests: Set<string>;
}

export class Importers {
  readonly #byFile: Map<string, string[]> = new Map();

  constructor(checkout: Checkout) {
    for (const file of checkout.files.filter((file) => /\.tsx?$/.test(file))) {
      const { importedFiles } = ts.preProcessFile(checkout.read(file));
      for (const { fileName } of importedFiles) {
        const imported = posix.join(posix.dirname(file), fileName);
        addToGroup(this.#byFile, imported, file);
      }
    }
  }

  usersOf(module: string): Users {
    const inProduct = new Set([
      module,
      ...this.#of(module).filter(isProduct),
    ]);
    // A loop over a set also visits the items that it adds.
    const found = new Set(inProduct);
    for (const file of found) {
      for (const importer of this.#of(file)) {
        if (!isProduct(importer)) found.add(importer);
      }
    }
    return { inProduct, inTests: found.difference(inProduct) };
  }

  #of(file: string): string[] {
    return this.#byFile.get(file) ?? [];
  }
}
