/** The functions that read documents: the worker's diagram, and the API's documentation. */
import { assertEquals } from "@std/assert";
import { findExplanation } from "../../../playground/page/documentation.ts";
import { sanitizeSvg } from "../../../playground/page/drawing.ts";
import { replaced } from "../../support/replaced.ts";

class FakeText {
  constructor(readonly data: string) {}
}

class FakeTag {
  constructor(
    readonly localName: string,
    readonly values: Record<string, string> = {},
    readonly childNodes: (FakeTag | FakeText)[] = [],
  ) {}

  get attributes() {
    return Object.entries(this.values).map(([name, value]) => ({
      name,
      value,
    }));
  }
  setAttribute(name: string, value: string) {
    this.values[name] = value;
  }
  append(child: FakeTag | string) {
    this.childNodes.push(
      typeof child === "string" ? new FakeText(child) : child,
    );
  }
}

/** Sanitizes an element as if the browser had parsed it. */
function sanitize(svg: FakeTag | null): unknown {
  using _globals = replaced<object>(globalThis, {
    Element: FakeTag,
    Text: FakeText,
    document: {
      createElementNS: (_: string, name: string) => new FakeTag(name),
    },
    DOMParser: class {
      parseFromString = () => ({ body: { querySelector: () => svg } });
    },
  });
  return sanitizeSvg("");
}

Deno.test("drawing: only shapes and texts are kept, at any depth", () => {
  const svg = (...extra: FakeTag[]) =>
    new FakeTag("svg", {}, [
      new FakeTag("text", {}, [new FakeText("n0"), ...extra]),
      ...extra,
    ]);
  assertEquals(
    sanitize(svg(new FakeTag("script"), new FakeTag("image"))),
    svg(),
  );
  assertEquals(sanitize(null), undefined);
});

Deno.test("drawing: attributes are kept only if they can't run code, load a URL or take an id of the page", () => {
  const kept = {
    x: "1",
    "marker-end": "url(#a00ff00)",
    id: "a00ff00",
    "data-lane": "a/b",
    "data-legend": "a:b",
  };
  assertEquals(sanitize(new FakeTag("svg", kept)), new FakeTag("svg", kept));
  for (
    const [name, value] of [
      ["onclick", "f()"],
      ["fill", "url(a/b)"],
      ["fill", "url(data:,)"],
      ["fill", "\\75"],
      ["id", "app"],
      ["id", "a00ff00x"],
      ["id", "xa00ff00"],
    ] as const
  ) {
    assertEquals(
      sanitize(new FakeTag("svg", { [name]: value })),
      new FakeTag("svg"),
    );
  }
});

Deno.test("documentation: a sentence about a call is preferred to an example, the bare name, and the member", () => {
  const code = (textContent: string, tagName = "P") => ({
    textContent,
    parentElement: { tagName },
  });
  const bestLast = [
    code("kv.on(x)"),
    code("node.on"),
    code("node.on(a)", "PRE"),
    code("node.on(type)"),
  ];
  for (let count = 0; count <= bestLast.length; count++) {
    const codes = bestLast.slice(0, count);
    assertEquals<unknown>(
      findExplanation({ querySelectorAll: () => codes } as never, "node.on"),
      codes.at(-1),
    );
  }
});
