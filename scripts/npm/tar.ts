/** The archiver of npm. The program `tar` differs between systems: Git's for Windows takes "C:" for a host. */
export { create, extract } from "npm:tar@7.5.24";
