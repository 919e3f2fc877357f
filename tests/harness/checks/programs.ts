/** The checks of Gyre's tools with compilers, interpreters and browsers. */
import { BINARY, type Checks, tests } from "../check.ts";

/**
 * Go compiles its standard library on first use, and again in each process that
 * starts before that has ended. So of these checks, only the first uses Go.
 */
export const BEFORE_GO: Checks = {
  "lint-languages": {
    does: "format, lint and types of the Python, Go, Rust and Java in lib/",
    details:
      "It needs Python's venv, Go, rustfmt, Clippy, JDK 17 or later, and Maven. It installs the other tools in dist/linters/.",
    full: tests("repository/embedded.system"),
  },
  "browser": {
    does:
      "the playground, the reports and the static site, in Chromium and Firefox",
    details:
      "Afterwards, look at the pictures, which playground/README.md lists.",
    full: tests(
      "playground/groups/*",
      "playground/site.system",
      "playground/firefox.system",
      "tools/report/pages/player.system",
      "tools/report/pages/report_page.system",
    ),
    short: tests(
      "playground/page/start.system",
      "playground/page/verdicts.system",
      "playground/firefox.system",
      "tools/report/pages/player.system",
      "tools/report/pages/report_page.system",
    ),
    // Each page works. The fast tests have the playground's model and its verdicts, and the full form its layout.
    shortTests: [
      "gzipped",
      "five nodes elect",
      "wrong echo after a reload",
      "in Firefox",
      "plays all messages",
      "reports in a browser",
    ],
  },
  "python": {
    does:
      "Python programs in unusual styles, and reapers, with all that Gyre adds",
    details:
      "The short form uses Python 3.9, and the full form each version from 3.8 on. It needs commands such as python3.9, or else micromamba. It installs gevent in dist/pythons/.",
    full: tests(
      "tools/languages/python/styles.system",
      "tools/languages/python/counts.system",
      "end_to_end/exercise/callbacks.system",
    ),
    reuses: BINARY,
  },
};

/**
 * Each of these keeps all cores busy. Side by side, they make Gyre exceed its
 * limits in real time, such as that for the experiments on a thread switch.
 */
export const EACH_LANGUAGE: Checks = {
  "source-lines": {
    does:
      "the source lines behind failures, in each language; needs their compilers",
    commands: [
      {
        full: tests(
          "tools/source_lines/*.system",
          "tools/languages/javascript/counts.system",
        ),
        // One case for each observer. The gallery and the fast tests have the rules that use their findings.
        shortTests: [
          "(Python|JavaScript|Rust): each message has its true line",
          "Go: each message has its true line.*GYRE_NATIVE=on",
          "only forgotten Unlocks .* build observed",
        ],
        reuses: BINARY,
      },
      // Its last tests need a quiet machine.
      {
        full: tests("gallery/real_time.system"),
        reuses: BINARY,
      },
    ],
  },
  "virtual-time": {
    does:
      "programs in many languages, mostly in virtual time; needs their compilers",
    full: tests(
      "commands/table/tables.system",
      "tools/languages/*.system",
      "tools/languages/go/*.system",
      "tools/leaks/*.system",
      "tools/process/**/*.system",
      "tools/search/*.system",
      "tools/search/programs/*.system",
      "tools/search/real_time/*.system",
    ),
    short: tests(
      "tools/process/native/calls.system",
      "tools/process/native/checkpoints.system",
      "tools/process/native/forks.system",
      "tools/process/native/go_stdin.system",
      "tools/process/native/isolation.system",
      "tools/process/run_folder.system",
      "tools/process/wasi/wasi.system",
      "tools/leaks/python_probe.system",
      "tools/leaks/unusual.system",
      "tools/search/programs/python_races.system",
      "tools/search/programs/seeds_alone.system",
    ),
    reuses: BINARY,
  },
};

/** The longest come first. */
export const PROGRAMS: Checks = {
  "gallery": {
    does:
      "all that Gyre prints about faulty nodes in Python, Go and JavaScript",
    details:
      "tests/gallery/README.md explains the entries, GYRE_ENTRY and GYRE_UPDATE.",
    full: tests(
      "gallery/programs.system",
      "gallery/suggestions.system",
      "gallery/wrong_rules.system",
    ),
    short: tests("gallery/programs.system", "gallery/suggestions.system"),
  },
  "guide": {
    does:
      "the commands and the output of the README and the guides; needs Go and Python",
    details:
      "It applies the changes of docs/guide.md to examples/broadcast/, runs the guide's commands, and compares their output.",
    full: tests("docs/guide.system", "docs/exercises.system"),
    reuses: BINARY,
  },
};
