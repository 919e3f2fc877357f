/** Import this before the playground's parser, which reads `process.env` when it loads. */
import process from "node:process";
import { hasPermissions } from "./permissions.ts";

if (!hasPermissions) process.env = {};
