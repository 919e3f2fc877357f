/** The lock around an access in Go, and the advice that follows from it. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "node:path";
import { raceFixText } from "../../../../lib/tools/diagnosis/words/race_fix.ts";
import { lockAround } from "../../../../lib/tools/languages/go/held_lock.ts";
import type { HeldLock } from "../../../../lib/tools/languages/runtime.ts";
import {
  type Race,
  withoutEchoes,
} from "../../../../lib/tools/runner/threads/races.ts";
import { inFolder } from "../../../support/commands/folder.ts";
import { test } from "../../../support/permissions.ts";

/** Each has an access, may have a caller, and marks the lock that is held. */
const SOURCES = {
  "a deferred unlock":
    "func (s *S) a() {\n\ts.mu.Lock() // held\n\tdefer s.mu.Unlock()\n\n\tif x {\n\t\taccess\n\t}\n}",
  "an unlock": "func a() {\n\tmu.Lock()\n\tmu.Unlock()\n\taccess\n}",
  "an unlock before a return":
    "func a() {\n\tmu.Lock() // held\n\tif x {\n\t\tmu.Unlock()\n\t\treturn\n\t}\n\taccess\n}",
  "an unlock in a branch":
    "func a() {\n\tmu.Lock()\n\tif x {\n\t\tmu.Unlock()\n\t}\n\taccess\n}",
  "another branch":
    "func a() {\n\tswitch x {\n\tcase 1:\n\t\tmu.Lock()\n\tdefault:\n\t\taccess\n\t}\n}",
  "another function": "func b() {\n\tmu.Lock()\n}\nfunc a() {\n\taccess\n}",
  "the nearest of two":
    "func a() {\n\tone.Lock()\n\ttwo.RLock() // held\n\taccess\n}",
  "a caller":
    "func a() {\n\taccess\n}\nfunc b() {\n\tmu.Lock() // held\n\tcaller\n}",
  "a callee that unlocks":
    "func a() {\n\tmu.Unlock()\n\taccess\n}\nfunc b() {\n\tmu.Lock()\n\tcaller\n}",
  "a go statement":
    "func a() {\n\taccess\n}\nfunc b() {\n\tmu.Lock()\n\tgo caller\n}",
  "a closure": "func a() {\n\tmu.Lock()\n\tgo func() {\n\t\taccess\n\t}()\n}",
};

function lockIn(folder: string, source: string): HeldLock | undefined {
  const file = join(folder, "main.go");
  Deno.writeTextFileSync(file, source);
  const frames = ["access", "caller"]
    .map((word) => ({
      name: "",
      file,
      line: lineWith(word, source),
      isOwn: true,
    }))
    .filter(({ line }) => line > 0);
  return lockAround(frames);
}

function lineWith(word: string, source: string): number {
  return source.split("\n").findIndex((text) => text.includes(word)) + 1;
}

test("a lock counts only if it is certainly held at the access", () =>
  inFolder({}, (folder) => {
    for (const [name, source] of Object.entries(SOURCES)) {
      assertEquals(
        lockIn(folder, source)?.line ?? 0,
        lineWith("held", source),
        name,
      );
    }
  }));

test("a lock says whether it is for readers, and whether its receiver is a copy", () =>
  inFolder({}, (folder) => {
    const facts = (start: string, call: string) => {
      const lock = lockIn(
        folder,
        `type S struct{ mu sync.RWMutex }\nfunc (${start}) a() {\n\t${call}()\n\taccess\n}`,
      );
      return [lock?.mutex, lock?.isShared, lock?.copiedAt];
    };
    assertEquals(facts("s S", "s.mu.Lock"), ["s.mu", false, 2]);
    assertEquals(facts("s *S", "s.mu.RLock"), ["s.mu", true, undefined]);
    assertEquals(facts("s S", "mu.Lock"), ["mu", false, undefined]);
  }));

/** The declarations of a type S, the mutex that its method locks, and whether a copy of S has its own. */
const RECEIVERS: readonly [types: string, mutex: string, isCopied: boolean][] =
  [
    [
      "type S struct {\n\tn  int\n\tmu sync.Mutex // guards {n\n}",
      "s.mu",
      true,
    ],
    ['type S struct{ a, mu sync.RWMutex `json:"-"` }', "s.mu", true],
    ["type S struct{ mu *sync.Mutex }", "s.mu", false],
    ["type S struct{ mu *sync.RWMutex }", "s.mu", false],
    ["type S struct{ mu sync.Locker }", "s.mu", false],
    ["type S struct{ sync.Mutex }", "s", true],
    ["type S struct{ sync.RWMutex }", "s.RWMutex", true],
    ["type S struct{ *sync.Mutex }", "s", false],
    ["type S struct{ sync.Locker }", "s", false],
    ["type S struct{ own sync.Mutex; shared *sync.Mutex }", "s.own", true],
    ["type S struct{ own sync.Mutex; shared *sync.Mutex }", "s.shared", false],
    ["type S struct{ own sync.Mutex; *sync.Mutex }", "s", false],
    [
      "type S struct{ T; *sync.Mutex }\ntype T struct{ sync.Mutex }",
      "s",
      false,
    ],
    [
      "type S struct{ T; *sync.Mutex }\ntype T struct{ mu sync.Mutex }",
      "s.mu",
      true,
    ],
    ["type S struct{ T }\ntype T struct{ sync.Mutex }", "s", true],
    ["type S struct{ *T }\ntype T struct{ mu sync.Mutex }", "s.mu", false],
    [
      "type (\n\tS struct{ t T }\n\tT = struct{ mu sync.Mutex }\n)",
      "s.t.mu",
      true,
    ],
    ["type S struct{ t *T }\ntype T struct{ mu sync.Mutex }", "s.t.mu", false],
    [
      "type S struct {\n\tt struct {\n\t\tmu sync.Mutex\n\t}\n\tmu *sync.Mutex\n}",
      "s.mu",
      false,
    ],
    [
      "type S[K any] struct{ t T[K] }\ntype T[K any] struct{ sync.Mutex }",
      "s.t",
      true,
    ],
    ["type S struct{ locks [8]sync.Mutex }", "s.locks[k.id]", true],
    ["type S struct{ locks []sync.Mutex }", "s.locks[i]", false],
    ["type S map[string]*sync.Mutex", "s[key]", false],
    ["type S struct{ t other.T }", "s.t", false],
    ["type S struct{ S }", "s.mu", false],
    ["", "s.mu", false],
  ];
const method = (mutex: string) =>
  `func (s S) a() {\n\t${mutex}.Lock()\n\taccess\n}`;

test("a value receiver copies a mutex only if it contains the mutex itself, whichever file declares it", () =>
  inFolder({}, (folder) => {
    for (const [types, mutex, isCopied] of RECEIVERS) {
      Deno.writeTextFileSync(join(folder, "types.go"), types);
      const lock = lockIn(folder, method(mutex));
      assertEquals(lock?.mutex, mutex);
      assertEquals(
        lock?.copiedAt !== undefined,
        isCopied,
        `${mutex}: ${types}`,
      );
    }
  }));

test("a file's own type hides that of another program in its folder", () =>
  inFolder({ "other.go": "type S struct{ mu sync.Mutex }" }, (folder) => {
    const source = `type S struct{ mu *sync.Mutex }\n${method("s.mu")}`;
    assertEquals(lockIn(folder, source)?.copiedAt, undefined);
  }));

Deno.test("the advice on a data race is specific only if both accesses lock the same field", () => {
  const fix = (write?: Partial<HeldLock>, read?: Partial<HeldLock>) => {
    const access = (isWrite: boolean, lock?: Partial<HeldLock>) => ({
      isWrite,
      frame: undefined,
      lock: lock &&
        { file: "a.go", line: 7, mutex: "s.mu", isShared: false, ...lock },
    });
    return raceFixText({
      node: "n0",
      accesses: [access(true, write), access(false, read)],
    });
  };
  const GENERAL = "hold the same mutex at both accesses";
  assertEquals(fix(), GENERAL);
  assertEquals(
    fix(undefined, {}),
    `${GENERAL}, such as s.mu, which a.go:7 takes`,
  );
  assertEquals(fix({ isShared: true }, { mutex: "other" }), GENERAL);
  assertStringIncludes(
    fix({ isShared: true }, { mutex: "n.mu" }),
    "a.go:7 takes only RLock",
  );
  assertStringIncludes(fix({}, { isShared: true }), "but not the same one");
  assertStringIncludes(
    fix({}, { copiedAt: 3 }),
    "the method at a.go:3 gets a copy",
  );
});

Deno.test("a write inside a library is left out if a direct race has its other line", () => {
  const race = (line: number, otherLine: number, inside?: string) => {
    const frame = (line: number) => ({
      name: "",
      file: "a.go",
      line,
      isOwn: true,
    });
    const accesses: Race["accesses"] = [
      { isWrite: true, frame: frame(line), inside },
      { isWrite: false, frame: frame(otherLine) },
    ];
    return { accesses };
  };
  const [direct, echo, separate] = [
    race(1, 2),
    race(3, 2, "Unmarshal"),
    race(3, 4, "Unmarshal"),
  ];
  assertEquals(withoutEchoes([echo, direct, separate]), [direct, separate]);
  assertEquals(withoutEchoes([echo], [direct]), []);
  assertEquals(withoutEchoes([echo]), [echo]);
});
