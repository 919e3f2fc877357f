/** Jars, and the builds of Maven and Gradle. */
import { assertEquals, assertThrows } from "@std/assert";
import { Buffer } from "node:buffer";
import { join, relative } from "node:path";
import { type Jar, readJar } from "../../../../lib/tools/languages/jvm/jar.ts";
import { projects } from "../../../../lib/tools/languages/jvm/project.ts";
import { zipSync } from "../../../../lib/tools/languages/jvm/zip.ts";
import {
  ProgramError,
  UnreadyProgram,
} from "../../../../lib/tools/languages/shared/program_errors.ts";
import {
  folderWith,
  ints,
  layOut,
  posixTest,
  touch,
  withVariables,
} from "../../../support/languages/fakes.ts";

/** Returns a class file that refers to some classes, after a constant that takes two slots. */
function classFile(...names: string[]) {
  const constants = names.map((
    name,
    i,
  ) => [1, 0, name.length, ...Buffer.from(name), 7, 0, 3 + 2 * i]);
  return Buffer.from([
    ...Buffer.alloc(8),
    0,
    3 + 2 * names.length,
    5,
    ...Buffer.alloc(8),
    ...constants.flat(),
  ]);
}

/**
 * The manifest is stored, and the classes are compressed.
 *
 * @param classes For each class, the classes that it refers to, or its bytes.
 */
function jar(
  manifest: string,
  classes: Record<string, string[] | Buffer> = {},
) {
  const files = Object.entries(classes).map(([name, given]) => [
    `${name}.class`,
    Array.isArray(given) ? classFile(...given) : given,
  ]);
  return Buffer.from(zipSync({
    "META-INF/MANIFEST.MF": [Buffer.from(manifest), { level: 0 }],
    ...Object.fromEntries(files),
  }));
}

function read(bytes: Buffer): Jar | undefined {
  return readJar(join(folderWith({ "a.jar": bytes }), "a.jar"));
}

const complete = (main: string) => jar(`Main-Class: ${main}`, { [main]: [] });
const thin = (main: string) =>
  jar(`Main-Class: ${main}`, { [main]: ["org/lib/A"] });
const script = (main: string) => `-classpath "$CLASSPATH" ${main} "$@"`;
const APPLICATION = "application { mainClass = 'A' }";

posixTest(
  "a jar is complete if it has the classes that the user's code needs, or names other jars",
  () => {
    const manifest = "Main-Class: com.me.\r\n app.Main\r\n";
    const classes = {
      "com/me/app/Main": ["java/util/Map", "com/me/Util"],
      "com/me/Util": ["[I", "com/lib/A"],
    };
    assertEquals(read(jar(manifest, classes)), {
      mainClass: "com.me.app.Main",
      isComplete: false,
    });
    assertEquals(
      read(jar(manifest, { ...classes, "com/lib/A": ["optional/B"] }))
        ?.isComplete,
      true,
    );
    assertEquals(
      read(jar(`${manifest}Class-Path: lib.jar`, classes))?.isComplete,
      true,
    );
    assertEquals(
      [jar("Name: a"), Buffer.from("text"), Buffer.from("PK\x01\x02")].map(
        read,
      ),
      [undefined, undefined, undefined],
    );
  },
);

Deno.test("a jar is damaged if its class has a constant of an unknown kind", () => {
  const firstTagAt = 10;
  for (const tag of [0, 2, 13, 14, 21]) {
    const bytes = classFile();
    bytes[firstTagAt] = tag;
    const damaged = jar("Main-Class: A", { A: bytes });
    assertEquals(read(damaged), undefined, `tag ${tag}`);
  }
});

/** The length of the record that ends a ZIP file, and the offsets of its fields. */
const END = { length: 22, count: 8, directory: 16 };
const COMPLETE: Jar = { mainClass: "A", isComplete: true };

posixTest(
  "a jar may follow a launch script, with or without adjusted offsets",
  () => {
    const launch = Buffer.from('#!/bin/sh\nexec java -jar "$0"\n');
    const zip = complete("A");
    assertEquals(read(Buffer.concat([launch, zip])), COMPLETE);

    const fileOffsetAt = 42;
    const entries = [...zip.toString("latin1").matchAll(/PK\cA\cB/g)];
    const offsets = entries.map(({ index }) => index + fileOffsetAt);
    for (const at of [...offsets, zip.length - END.length + END.directory]) {
      zip.writeUint32LE(zip.readUint32LE(at) + launch.length, at);
    }
    assertEquals(read(Buffer.concat([launch, zip])), COMPLETE);
  },
);

/** Moves the number of files and the directory's offset into the records of ZIP64. */
function toZip64(zip: Buffer, count?: number): Buffer {
  const endAt = zip.length - END.length;
  const record = layOut(56, {
    0: "PK\x06\x06",
    32: ints(count ?? zip.readUint16LE(endAt + END.count)),
    48: ints(zip.readUint32LE(endAt + END.directory)),
  });
  const locator = layOut(20, { 0: "PK\x06\x07", 8: ints(endAt) });
  const end = layOut(END.length, { 0: "PK\x05\x06", 8: Buffer.alloc(12, 255) });
  return Buffer.concat([zip.subarray(0, endAt), record, locator, end]);
}

posixTest("a jar may have the format ZIP64", () => {
  assertEquals(read(toZip64(complete("A"))), COMPLETE);
});

posixTest(
  "a jar is damaged if it is cut off, or lacks most of its files",
  () => {
    const zip = complete("A");
    assertEquals(read(zip.subarray(0, zip.length / 2)), undefined);
    assertEquals(read(toZip64(zip, 2 ** 31 - 1)), undefined);
  },
);

posixTest(
  "only the user's classes in a jar are inflated, and only up to a limit",
  () => {
    const [main, other] = ["com/me/A", "com/me/B"];
    const manifest = "Main-Class: com.me.A";
    const padded = (...names: string[]) =>
      Buffer.concat([classFile(...names)], 20 * 2 ** 20);
    const missing = "org/lib/Missing";
    const afterLibrary = { "org/lib/C": padded(), [main]: padded(missing) };
    assertEquals(read(jar(manifest, afterLibrary))?.isComplete, false);
    const overLimit = { [main]: padded(other), [other]: padded(missing) };
    assertEquals(read(jar(manifest, overLimit))?.isComplete, true);
  },
);

posixTest(
  "the JVM: each program counts once, with its newest complete build",
  () => {
    const folder = folderWith({
      "target/a-1.0.jar": thin("A"),
      "target/a-1.0-all.jar": complete("Launcher"),
      "build/libs/old.jar": complete("B"),
      "new.jar": complete("B"),
      "maelstrom.jar": complete("M"),
      "build/install/x/bin/one": script("C"),
      "build/install/x/bin/two": script("C"),
      "build/install/x/bin/two.bat": script("C"),
      "build/install/x/bin/none": script(""),
    });
    touch(join(folder, "target/a-1.0.jar"), 9);
    touch(join(folder, "new.jar"), 5);
    assertEquals(
      projects.programsOf(folder).map((path) => relative(folder, path)),
      [
        "new.jar",
        "build/install/x/bin/one",
        "build/install/x/bin/two",
        "target/a-1.0-all.jar",
      ],
    );
    const count = (files: Record<string, string | Buffer>) =>
      projects.programsOf(folderWith(files)).length;
    const main = "void main(";
    assertEquals(
      [
        count({ "a.jar": thin("A") }),
        count({ "src/main/x/A.java": main }),
        count({ "src/main/A.txt": main }),
      ],
      [1, 1, 0],
    );
  },
);

posixTest(
  "the JVM: a jar starts with the Java of JAVA_HOME, and with the project's preview flag",
  () => {
    const folder = folderWith({
      "pom.xml": "--enable-preview",
      "a.jar": thin("A"),
      "bin/java": "",
    });
    const file = join(folder, "a.jar");
    const javas = {
      [folder]: join(folder, "bin/java"),
      [join(folder, "bin")]: "java",
      "": "java",
    };
    for (const [JAVA_HOME, bin] of Object.entries(javas)) {
      using _ = withVariables({ JAVA_HOME });
      assertEquals(projects.commandOf!(folder), {
        bin,
        args: ["--enable-preview", "-jar", file],
        file,
      });
    }
  },
);

posixTest(
  "the JVM: a plain jar gets no flags, and a start script runs by itself",
  () => {
    const folder = folderWith({
      "jar/a.jar": complete("A"),
      "script/build/install/a/bin/a": script("A"),
    });
    assertEquals(projects.commandOf!(join(folder, "jar")).args, [
      "-jar",
      join(folder, "jar/a.jar"),
    ]);
    const file = join(folder, "script/build/install/a/bin/a");
    assertEquals(projects.commandOf!(join(folder, "script")), {
      bin: file,
      args: [],
      file,
    });
  },
);

posixTest(
  "the JVM: an unbuilt project gets the task that includes its dependencies",
  () => {
    const tasks = {
      "task uberJar shadow": "uberJar",
      shadow: "shadowJar",
      "springframework.boot": "bootJar",
      application: "jar",
      [APPLICATION]: "installDist",
    };
    for (const [text, task] of Object.entries(tasks)) {
      const folder = folderWith({
        "settings.gradle": "",
        gradlew: "",
        "build.gradle": text,
        "m/build.gradle": "",
      });
      assertThrows(
        () => projects.commandOf!(join(folder, "m")),
        UnreadyProgram,
        `./gradlew ${task}`,
      );
    }
    assertThrows(
      () =>
        projects.commandOf!(
          folderWith({ "build.gradle": APPLICATION, "a.jar": thin("A") }),
        ),
      UnreadyProgram,
      "  gradle installDist",
    );
    assertThrows(
      () =>
        projects.commandOf!(folderWith({ "pom.xml": "", "a.jar": jar("") })),
      ProgramError,
      "has no Main-Class. Set one in the project and run mvn package",
    );
  },
);

posixTest(
  "the JVM: a build is stale after an edit in its module, or in one that it uses",
  () => {
    const folder = folderWith({
      "pom.xml": "<modules>",
      "app/pom.xml": "<artifactId>core",
      "app/target/a.jar": "",
      "app/tools/b.jar": "",
      "app/build/install/a/bin/a": "",
      "app/build/install/a/lib/a.jar": "",
      "core/src/main/A.java": "",
      "other/src/main/B.java": "",
    });
    const isStale = (name: string) =>
      projects.staleBuildOf!(join(folder, "app", name)) !== undefined;
    touch(join(folder, "other/src/main/B.java"), 5);
    assertEquals(isStale("target/a.jar"), false);
    touch(join(folder, "core/src/main/A.java"), 5);
    assertEquals(
      ["target/a.jar", "tools/b.jar", "build/install/a/bin/a"].map(isStale),
      [true, false, true],
    );
    touch(join(folder, "app/build/install/a/lib/a.jar"), 6);
    assertEquals(isStale("build/install/a/bin/a"), false);
  },
);
