/** Jars, and the builds of Maven and Gradle. */
import { assertEquals, assertThrows } from "@std/assert";
import { Buffer } from "node:buffer";
import { join, relative } from "node:path";
import { deflateRawSync } from "node:zlib";
import { readJar } from "../../../../lib/tools/languages/jvm/jar.ts";
import { projects } from "../../../../lib/tools/languages/jvm/project.ts";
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
  const files = Object.entries(classes).map(([name, given]) => {
    const bytes = Array.isArray(given) ? classFile(...given) : given;
    return [`${name}.class`, deflateRawSync(bytes), 8] as const;
  });
  const bodies: Buffer[] = [];
  const directory = [
    ["META-INF/MANIFEST.MF", Buffer.from(manifest), 0] as const,
    ...files,
  ].map(([name, data, method]) => {
    const offset = Buffer.concat(bodies).length;
    bodies.push(layOut(32 + name.length, { 28: Buffer.of(2), 30: name }), data);
    return layOut(46 + name.length, {
      0: "PK\x01\x02",
      10: Buffer.of(method),
      20: ints(data.length),
      28: ints(name.length),
      42: ints(offset),
      46: name,
    });
  });
  return Buffer.concat([...bodies, ...directory]);
}

const complete = (main: string) => jar(`Main-Class: ${main}`, { [main]: [] });
const thin = (main: string) =>
  jar(`Main-Class: ${main}`, { [main]: ["org/lib/A"] });
const script = (main: string) => `-classpath "$CLASSPATH" ${main} "$@"`;
const APPLICATION = "application { mainClass = 'A' }";

posixTest(
  "a jar is complete if it has the classes that the user's code needs, or names other jars",
  () => {
    const read = (bytes: Buffer) =>
      readJar(join(folderWith({ "a.jar": bytes }), "a.jar"));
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
    const folder = folderWith({ "a.jar": jar("Main-Class: A", { A: bytes }) });
    assertEquals(readJar(join(folder, "a.jar")), undefined, `tag ${tag}`);
  }
});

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
    assertEquals([
      count({ "a.jar": thin("A") }),
      count({ "src/main/x/A.java": main }),
      count({ "src/main/A.txt": main }),
    ], [1, 1, 0]);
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
