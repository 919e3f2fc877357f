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
if (!hasBrowser && Deno.env.get("CI") === "true") {
  throw new Error("CI must test in a browser, but there is none");
}

function exists(path: string): boolean {
  try {
    Deno.statSync(path);
    return true;
  } catch {
    return false;
  }
}

/** Whether a browser is installed at a path. Prints a warning if it isn't. */
function isThere(name: string, path: string): boolean {
  if (exists(path)) return true;
  console.error(
    `NOT TESTED in ${name}: there is no ${path}. Install it, or set ${name.toUpperCase()} to its path`,
  );
  return false;
}

/** Whether Firefox is installed. Prints a warning if it isn't. */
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

/** Starts an installed Firefox. Playwright 1.65 needs a newer one than Debian's. */
export function launchFirefox(): Promise<Browser> {
  return firefox.launch({
    channel: "moz-firefox",
    executablePath: firefoxPath,
    firefoxUserPrefs: {
      "ui.prefersReducedMotion": 1,
      "dom.events.testing.asyncClipboard": true, // tests may write to it
    },
  });
}
