/**
 * Installs the probe for Python, whose code is in `embedded/`. The probe only
 * estimates sizes, and doesn't see memory that greenlets hold.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { EMBEDDED } from "../../../util/embedded.ts";
import type { Probe } from "../runtime.ts";

export const probe: Probe = {
  install(folder) {
    for (const [name, text] of Object.entries(EMBEDDED)) {
      if (!name.startsWith("python/")) continue;
      const file = join(folder, name);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text);
    }
    const path = join(folder, "python");
    return (env) => ({
      ...env,
      PYTHONPATH: [path, env["PYTHONPATH"]].filter(Boolean).join(delimiter),
    });
  },
};
