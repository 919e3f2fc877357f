/** The archiver of npm. The program `tar` differs between systems: Git's for Windows takes "C:" for a host. */
export { createSync } from "npm:tar@8.2.9";
