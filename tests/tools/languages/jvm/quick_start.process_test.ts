/** The archive of a Java node's classes. A script takes the place of the JVM. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { assertEquals } from "@std/assert";
import { zipSync } from "../../../../lib/tools/languages/jvm/zip.ts";
import { filesIn } from "../../../../lib/tools/languages/shared/folders.ts";
import type { Variables } from "../../../../lib/tools/languages/runtime.ts";
import { prepareStarts } from "../../../../lib/tools/languages/runtimes.ts";
import {
  folderWith,
  posixTest,
  touch,
  withVariables,
} from "../../../support/languages/fakes.ts";

/** Copies the list of classes as its archive, or prints its settings. `REFUSED` is an option that it fails with. */
const JAVA = String.raw`#!/bin/sh
if [ "$1" = -Xshare:dump ]; then
  /bin/cp "${"${3#*=}"}" "${"${4#*=}"}"
  [ "$5" = -cp ] && [ -f "${"${6%%:*}"}" ] && [ ! -f "${"${6%/*}"}/broken" ]
  exit
fi
pwd > "$ROOT/scratch"
case "$JDK_JAVA_OPTIONS $JAVA_TOOL_OPTIONS" in
  *"$REFUSED"*) exit 1 ;;
  *--list-modules*) ;;
  *) touch "$ROOT/ran" ;;
esac
cat >&2 <<END
Property settings:
    java.class.path = $CLASS_PATH
    java.home = $ROOT
    java.specification.version = $RELEASE
    java.vm.version = $RELEASE.0.1
    user.dir = $ROOT
END`;

function jarWith(count: number, ...others: string[]): Uint8Array {
  const classes = Array.from({ length: count }, (_, i) => `app/C${i}.class`);
  const files = [...classes, ...others].map((name) => [name, new Uint8Array()]);
  return zipSync(Object.fromEntries(files), { level: 0 });
}

/** Installs a JDK and a node, until the result is disposed of. */
function install(files: Record<string, string | Uint8Array> = {}) {
  const root = folderWith({
    "bin/java": JAVA,
    "lib/classlist": "java/lang/Object\n",
    "node.jar": jarWith(1000, "module-info.class", "a.txt"),
    "small.jar": jarWith(1),
    ...files,
  });
  const variables = withVariables({
    ROOT: root,
    CLASS_PATH: "node.jar",
    RELEASE: "25",
    REFUSED: "nothing",
    XDG_CACHE_HOME: join(root, "cache"),
  });
  const notes: string[] = [];
  const prepare = (env?: Variables, bin = "bin/java") =>
    prepareStarts(
      { bin: join(root, bin), args: [], env },
      (text) => notes.push(text),
    );
  const archiveFor = async (env?: Variables, bin?: string) => {
    const options = (await prepare(env, bin))?.["JDK_JAVA_OPTIONS"] ?? "";
    return /SharedArchiveFile=([^"]*)/.exec(options)?.[1];
  };
  return { ...variables, root, notes, prepare, archiveFor };
}

const classesIn = (archive = "") =>
  readFileSync(archive, "utf8").trim().split("\n");

posixTest(
  "Java: the archive has the JDK's usual classes and the jar's, and the node doesn't run for it",
  async () => {
    using java = install();
    const classes = classesIn(await java.archiveFor());
    assertEquals(
      [classes.length, classes[0], classes[1]],
      [1001, "java/lang/Object", "app/C0"],
    );
    assertEquals(existsSync(join(java.root, "ran")), false);
  },
);

posixTest(
  "Java: the archive covers only the jars at the start of the class path",
  async () => {
    using java = install();
    const CLASS_PATH = ["small.jar", "node.jar", "lib", "small.jar"].join(
      "\n        ",
    );
    assertEquals(classesIn(await java.archiveFor({ CLASS_PATH })).length, 1002);
  },
);

posixTest(
  "Java: an archive is reused until its jar or its JVM changes",
  async () => {
    using java = install();
    const first = await java.archiveFor();
    assertEquals([await java.archiveFor(), java.notes.length], [first, 1]);
    touch(join(java.root, "node.jar"), 1);
    const second = await java.archiveFor();
    const third = await java.archiveFor({ RELEASE: "26" });
    assertEquals(new Set([first, second, third]).size, 3);
    assertEquals(
      [readdirSync(dirname(first!)).length, java.notes.length],
      [1, 3],
    );
  },
);

posixTest(
  "Java: the user's options win, and a stale archive causes no output",
  async () => {
    using java = install();
    const optionsOf = async (RELEASE: string) => {
      const env = await java.prepare({ RELEASE, JDK_JAVA_OPTIONS: "-own" });
      assertEquals(env?.["RELEASE"], RELEASE);
      return env?.["JDK_JAVA_OPTIONS"]?.replace(/^".*" /, "");
    };
    assertEquals(await optionsOf("24"), "-Xlog:cds*=off -own");
    assertEquals(await optionsOf("25"), "-Xlog:cds*=off,aot*=off -own");
  },
);

posixTest(
  "Java: a node stays as it is if an archive is useless or impossible",
  async () => {
    using java = install({ "huge.jar": jarWith(20_000) });
    for (
      const env of [
        { CLASS_PATH: "small.jar" },
        { CLASS_PATH: "huge.jar" },
        { CLASS_PATH: "" },
        { REFUSED: "-Xlog" }, // as in Java 8
        { REFUSED: "-Xshare:on" },
      ]
    ) assertEquals(await java.prepare(env), env);
    using _noCache = withVariables({
      XDG_CACHE_HOME: join(java.root, "node.jar"),
    });
    assertEquals(await java.prepare(), undefined);
    using _trimmed = install({ "lib/classlist": "" });
    assertEquals(await _trimmed.prepare(), undefined);
  },
);

posixTest(
  "Java: only a shell script that starts Java is run for its settings",
  async () => {
    const scripts = {
      own: '#!/bin/sh\nexec "$ROOT/bin/java" -Xmx1g -jar node.jar\n',
      gradle: '#!/bin/sh\nJAVACMD=$ROOT/bin/java\nexec "$JAVACMD" "$@"\n',
      comment: '#!/bin/sh\n# like java -jar node.jar\ntouch "$ROOT/ran"\n',
      other: "#!/usr/bin/env -S touch\njava -jar node.jar\n",
    };
    using java = install(scripts);
    const hasArchive: boolean[] = [];
    for (const name of Object.keys(scripts)) {
      hasArchive.push(await java.archiveFor({}, name) !== undefined);
    }
    assertEquals(hasArchive, [true, true, false, false]);
    assertEquals(existsSync(join(java.root, "ran")), false);
  },
);

posixTest("Java: a failed archive leaves no files behind", async () => {
  using java = install({ broken: "" });
  assertEquals(await java.prepare(), undefined);
  const scratch = readFileSync(join(java.root, "scratch"), "utf8").trim();
  assertEquals(existsSync(scratch), false);
  assertEquals(filesIn(join(java.root, "cache"), 5, () => false), []);
});
