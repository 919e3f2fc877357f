/** Half of the tests in `page/`. They share one build of the playground, and one browser. */
import "../page/focus.system.ts";
import "../page/limits.system.ts";
import "../page/links.system.ts";
import "../page/network.system.ts";
import "../page/opening.system.ts";
import "../page/start.system.ts";
import "../page/time.system.ts";
