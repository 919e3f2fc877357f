/** Starts a browser for tests if one is installed. */
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only tests with a browser download it
import { type Browser, chromium, firefox } from "npm:playwright-core@1.66.1";

/** Opens a page with half the CPU time of the whole browser. */
const SHELL = "/usr/bin/chromium-headless-shell";
/** `CHROMIUM` and `FIREFOX` override the paths. */
const chromiumPath = Deno.env.get("CHROMIUM") ??
  (exists(SHELL) ? SHELL : "/usr/bin/chromium");
const firefoxPath = Deno.env.get("FIREFOX") ?? "/usr/bin/firefox-esr";

/** Whether all tests run in Firefox, instead of Chromium. `BROWSER=firefox` chooses it. */
export const isFirefox: boolean = Deno.env.get("BROWSER") === "firefox";
/** Whether there is a browser. */
export const hasBrowser: boolean = isFirefox
  ? hasFirefox()
  : isThere("Chromium", chromiumPath);

function exists(path: string): boolean {
  try {
    Deno.statSync(path);
    return true;
  } catch {
    return false;
  }
}

/**
 * Whether a browser is installed at a path. Prints a warning if it isn't.
 *
 * @throws {Error} The browser is missing in CI, which must not skip its tests.
 */
function isThere(name: string, path: string): boolean {
  if (exists(path)) return true;
  const text =
    `NOT TESTED in ${name}: there is no ${path}. Install it, or set ${name.toUpperCase()} to its path`;
  if (Deno.env.get("CI") === "true") throw new Error(text);
  console.error(text);
  return false;
}

/** Whether Firefox is installed. Without it, this warns, or throws in CI. */
export function hasFirefox(): boolean {
  return isThere("Firefox", firefoxPath);
}

/** Starts the browser without background network requests. */
export function launch(): Promise<Browser> {
  if (isFirefox) return launchFirefox();
  return chromium.launch({
    executablePath: chromiumPath,
    args: [
      "--no-sandbox",
      "--disable-gpu",
      "--disable-quic",
      "--no-first-run",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
    ],
  });
}

/** Starts an installed Firefox, in light colours and with reduced motion. */
export async function launchFirefox(): Promise<Browser> {
  const browser = await firefox.launch({
    channel: "moz-firefox",
    executablePath: firefoxPath,
    firefoxUserPrefs: {
      "ui.prefersReducedMotion": 1,
      // Firefox 153 crashes when axe or Playwright often read `ariaLabelledByElements`.
      "accessibility.ARIAElementReflection.enabled": false,
      "dom.events.testing.asyncClipboard": true, // tests may write to it
    },
  });
  skipChoiceOfColours(browser);
  return browser;
}

/** Playwright's connection to Firefox, which speaks WebDriver BiDi. */
interface Session {
  send(command: string, parameters: unknown): Promise<unknown>;
}

/**
 * Keeps Playwright from choosing the colours of each new context. Firefox ESR
 * 153 lacks that command, and Playwright has no option to leave it out, so this
 * uses its internals.
 */
function skipChoiceOfColours(browser: Browser): void {
  const server = Reflect.get(browser, "_connection").toImpl(browser);
  const session: Session = server._browserSession;
  const send = session.send.bind(session);
  session.send = (command, parameters) =>
    command === "emulation.setMediaFeaturesOverride"
      ? Promise.resolve({})
      : send(command, parameters);
}
