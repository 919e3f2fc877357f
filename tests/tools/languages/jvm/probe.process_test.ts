/** Java's probe and its agent. Scripts take the place of the JDK. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import {
  AGENT_HEADING,
  buildAgent,
} from "../../../../lib/tools/languages/jvm/agent.ts";
import { probe } from "../../../../lib/tools/languages/jvm/probe.ts";
import { EMBEDDED } from "../../../../lib/tools/util/embedded.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../../support/languages/fakes.ts";

posixTest("Java: the probe's options follow the user's", () => {
  const load = probe.install!("", { bin: "java" } as never);
  const options =
    "-XX:+PrintClassHistogram -XX:-ReduceSignalUsage -XX:+UnlockDiagnosticVMOptions -XX:+DisplayVMOutputToStderr";
  assertEquals(
    [load({ A: "a" }), load({ _JAVA_OPTIONS: "-Xrs" })],
    [{ A: "a", _JAVA_OPTIONS: options }, { _JAVA_OPTIONS: `-Xrs ${options}` }],
  );
});

Deno.test("Java: a report reaches from its heading to its total, and has no fillers", () => {
  const row = (name: string) => `   1:   2   30  ${name}`;
  const ignored = { ignored: true } as const;
  for (const heading of ["Full thread dump VM", `log${AGENT_HEADING}`]) {
    const cases = [
      [row("A"), undefined],
      ["2024-01-02 03:04:05", ignored],
      [heading, ignored],
      [row("[I"), ignored],
      [row("jdk.internal.vm.FillerObject"), ignored],
      [row("Ljdk.internal.vm.FillerArray;"), ignored],
      [row("[Ljdk.internal.vm.FillerElement;"), ignored],
      [row("Filler"), { site: { name: "Filler" }, objects: 2, bytes: 30 }],
      [row("A"), { site: { name: "A" }, objects: 2, bytes: 30 }],
      ["Total   6   90", { end: "Java" }],
      [row("A"), undefined],
    ] as const;
    const read = probe.reader!();
    for (const [line, expected] of cases) assertEquals(read(line), expected);
  }
});

Deno.test("Java: an array of primitives has the name of their type", () => {
  const read = probe.reader!();
  read(AGENT_HEADING);
  const types = {
    B: "byte",
    C: "char",
    D: "double",
    F: "float",
    S: "short",
    Z: "boolean",
  };
  for (const [letter, type] of Object.entries(types)) {
    assertEquals(read(`1: 1 1 [${letter}`), {
      site: { name: `${type}[]` },
      objects: 1,
      bytes: 1,
    });
  }
});

function jdkWith(javac: string): string {
  return join(
    folderWith({
      "javac.exe": "",
      javac: `#!/bin/sh\n${javac}`,
      java: '#!/bin/sh\necho "$1 $2 $3" > "$4"',
    }),
    "java",
  );
}

posixTest(
  "Java: the agent is built once, for Java 8, by the node's own JDK",
  () => {
    using _ = withVariables({ XDG_CACHE_HOME: folderWith() });
    const scratch = folderWith();
    const broken = jdkWith("exit 1");
    assertEquals(buildAgent(scratch, broken), undefined);
    const jar = buildAgent(scratch, jdkWith('echo "$@" > arguments'))!;
    assertEquals(
      [jar, join(scratch, "arguments"), join(scratch, "GyreProbe.java")].map(
        (path) => Deno.readTextFileSync(path),
      ),
      [
        "-cp . GyreProbe\n",
        "-source 8 -target 8 GyreProbe.java\n",
        EMBEDDED["jvm/GyreProbe.java"],
      ],
    );
    assertEquals(jar.endsWith("/probe.jar"), true);
    assertEquals(buildAgent(scratch, broken), jar);
  },
);
