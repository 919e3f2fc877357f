/** The reference of options is current. */
import { test } from "../support/permissions.ts";
import { assertCurrent } from "./generated_page.ts";
import { optionsPage } from "./options_page.ts";

const PATH = "docs/reference/options.md";

test(`${PATH} is current`, () => assertCurrent(PATH, optionsPage()));
