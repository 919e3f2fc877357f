/** Provides each supported version of Python in `dist/pythons/`. */
import { fileURLToPath } from "node:url";
import { outcome } from "../outcome.ts";
import { root } from "../root.ts";
import { succeed } from "../succeed.ts";

/** The minor versions of Python 3 that get pauses, up to the newest. */
export const MINORS: readonly number[] = [8, 9, 10, 11, 12, 13, 14, 15];

const FOLDER = fileURLToPath(new URL("dist/pythons", root));
/** The latest releases of these packages don't run on Python 3.8 and 3.9. */
const PACKAGES = [
  "gevent==24.2.1; python_version < '3.9'",
  "greenlet==3.1.1; python_version < '3.9'",
  "gevent==25.9.1; python_version == '3.9'",
  "greenlet==3.2.4; python_version == '3.9'",
  "gevent==26.9.0; python_version > '3.9'",
  "greenlet==3.5.6; python_version > '3.9'",
];

/** Whether a command exists and succeeds. A version manager's shim may only exist. */
function runs(...command: [string, ...string[]]): Promise<boolean> {
  return outcome(command).then(({ code }) => code === 0, () => false);
}

/**
 * Returns a virtual environment with a version of Python, or `undefined` if
 * that version is missing and can't be installed.
 */
export async function provideEnvironment(
  minor: number,
): Promise<string | undefined> {
  const environment = `${FOLDER}/3.${minor}`;
  // Several test files may ask at once.
  await Deno.mkdir(FOLDER, { recursive: true });
  using lock = await Deno.open(`${environment}.lock`, {
    create: true,
    write: true,
  });
  await lock.lock(true);
  const python = `${environment}/bin/python3`;
  if (!await runs(python, "--version")) {
    const base = await provideInterpreter(minor);
    if (base === undefined) return undefined;
    await succeed([
      base,
      "-m",
      "venv",
      "--clear",
      "--without-pip",
      environment,
    ]);
  }
  return environment;
}

/** Installs gevent in a virtual environment. */
export async function installGevent(environment: string): Promise<void> {
  const python = `${environment}/bin/python3`;
  const pip = [python, "-m", "pip"] as const;
  if (!await runs(...pip, "--version")) {
    await succeed([python, "-m", "ensurepip"]);
  }
  await succeed([...pip, "install", ...PACKAGES]);
}

/** Returns the path of an installed interpreter that can install pip. */
async function findInterpreter(minor: number): Promise<string | undefined> {
  const code = "import ensurepip, sys; print(sys.executable)";
  // A shim of pyenv starts only the version that is selected.
  const env = { PYENV_VERSION: `3.${minor}` };
  const ended = await outcome([`python3.${minor}`, "-c", code], { env })
    .catch(() => undefined);
  return ended?.code === 0 ? ended.stdout.trim() : undefined;
}

async function provideInterpreter(minor: number): Promise<string | undefined> {
  const installed = await findInterpreter(minor);
  if (installed !== undefined) return installed;
  if (!await runs("micromamba", "--version")) return undefined;
  const prefix = `${FOLDER}/conda-3.${minor}`;
  await succeed([
    "micromamba",
    "create",
    "--yes",
    `--prefix=${prefix}`,
    "--channel=conda-forge",
    `python=3.${minor}`,
  ]);
  return `${prefix}/bin/python3`;
}
