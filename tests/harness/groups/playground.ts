import { urlsIn } from "./load.ts";

// These files replace globals while they await their imports, so they must load in turn.
for (const url of urlsIn("playground")) await import(url);
