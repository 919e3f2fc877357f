/** The entry point of the page. */
import { render } from "preact";
import { requireElement } from "./page/code.ts";
import { listenToKeys } from "./page/keys.ts";
import { openAddress } from "./page/links.ts";
import { openPage } from "./page/open.ts";
import { tick } from "./page/run.ts";
import { reportUnhandledErrors } from "./page/trouble.ts";
import { App } from "./views/app.tsx";

/**
 * The most real time that counts for one animation frame, in ms. A hidden tab
 * gets no frames, so without a limit the run would jump ahead when the tab is
 * shown again.
 */
const MAX_FRAME_MS = 100;

reportUnhandledErrors();
const app = requireElement("app");
app.replaceChildren();
render(<App />, app);
openPage();
listenToKeys();
// The user has entered another link, or gone back. The page's own changes of the address don't fire this event.
addEventListener("popstate", openAddress);

let lastFrameAt = performance.now();
function animate(now: number): void {
  tick(Math.min(MAX_FRAME_MS, now - lastFrameAt));
  lastFrameAt = now;
  requestAnimationFrame(animate);
}
requestAnimationFrame(animate);
