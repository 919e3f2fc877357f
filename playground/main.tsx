/** The entry point of the page. */
import { render } from "preact";
import { startAnimation } from "./page/animation.ts";
import { requireElement } from "./page/code.ts";
import { listenToKeys } from "./page/keys.ts";
import { openAddress } from "./page/links.ts";
import { openPage } from "./page/open.ts";
import { tick } from "./page/run.ts";
import { reportUnhandledErrors } from "./page/trouble.ts";
import { App } from "./views/app.tsx";
import { keepFocus } from "./views/focus.ts";

reportUnhandledErrors();
const app = requireElement("app");
app.replaceChildren();
render(<App />, app);
openPage();
listenToKeys();
keepFocus();
// The user has entered another link, or gone back. The page's own changes of the address don't fire this event.
addEventListener("popstate", openAddress);

startAnimation(tick);
