/** Half of the tests in `page/`. They share one build of the playground, and one browser. */
import "../page/accessibility.system.ts";
import "../page/code.system.ts";
import "../page/lessons.system.ts";
import "../page/verdicts.system.ts";
import "../page/views.system.ts";
