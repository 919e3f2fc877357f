import { load } from "./load.ts";

await load("programs");
