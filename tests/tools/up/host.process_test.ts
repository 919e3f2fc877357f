/** The start and the end of `gyre up`, with fake processes and a fake server. */
import { assertEquals, assertRejects } from "@std/assert";
import { existsSync } from "node:fs";
import process from "node:process";
import { ConnectionFailure } from "../../../lib/protocols/nats/connection.ts";
import { INIT_SENDER } from "../../../lib/protocols/nats/init.ts";
import { readLogin } from "../../../lib/protocols/nats/login.ts";
import { Host, type HostOptions } from "../../../lib/tools/up/host.ts";
import { FakeClient } from "../../support/nats/fake_client.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../support/languages/fakes.ts";
import {
  type FakeProcess,
  fakeProcesses,
} from "../../support/system/fake_processes.ts";
import { settle, timers } from "./fakes.ts";

const SERVICES =
  "services: lin-kv, seq-kv, lww-kv, lin-tso run here; their data is lost when this ends";

/** Starts and stops a host. Its first attempt to connect fails with the code `refusal`, if that is given. */
async function run(options: Partial<HostOptions> = {}, refusal?: string) {
  using _env = withVariables({
    PATH: folderWith({ "nats-server": "#!" }),
    NATS_TOKEN: "secret",
  });
  using time = timers();
  const children: FakeProcess[] = [];
  using _processes = fakeProcesses((child) => {
    children.push(child);
    child.stderr.write("Server is ready\n");
    child.stdout.write(
      `${
        JSON.stringify({
          src: "n",
          dest: INIT_SENDER,
          body: { type: "init_ok" },
        })
      }\n`,
    );
    child.stdin.resume().on("finish", () => child.end(0));
  });
  const client = Object.assign(new FakeClient(), { getServer: () => "server" });
  const reported: string[] = [];
  const waits: unknown[] = [];
  const host = new Host({
    ...{
      cluster: "gyre",
      nodeIds: ["n1", "n2"],
      only: ["n1", "n2"],
      isNew: false,
      file: "node",
      args: [],
    },
    ...{
      login: readLogin("localhost:1", undefined, {}),
      source: undefined,
      journals: undefined,
    },
    report: (topic, text) => reported.push(`${topic}: ${text}`),
    log() {},
    onFailure() {},
    ...options,
  }, (login, { waitsForServer }) => {
    waits.push(waitsForServer);
    if (refusal === undefined || waits.length > 1) {
      return Promise.resolve(client.connection);
    }
    return Promise.reject(
      new ConnectionFailure(
        login,
        Object.assign(new Error("no"), { code: refusal }),
      ),
    );
  });
  const started = host.start();
  await Promise.race([started, settle().then(settle).then(settle)]);
  await time.clock.advance(1000);
  await started;
  const hasServices = client.subscriptions.has("gyre.lin-kv.>");
  const announcement = JSON.parse(client.take().at(-1)!.text);
  await host.stop();
  assertEquals(
    [client.isClosed(), process.env["NATS_TOKEN"]],
    [true, undefined],
  );
  assertEquals(children.filter(({ stdout }) => !stdout.writableEnded), []);
  return {
    reported,
    waits,
    hasServices,
    announcement,
    processes: children.length,
  };
}

posixTest(
  "host: it runs its nodes, and the services if it has the first node",
  async () => {
    const all = await run();
    assertEquals(
      [all.reported, all.processes, all.hasServices, all.waits],
      [["nats: server", SERVICES], 2, true, [false]],
    );
    const first = await run({ only: ["n1"] });
    assertEquals(first.reported[1], SERVICES);
    const second = await run({ only: ["n2"] });
    assertEquals(
      [second.reported, second.processes, second.hasServices, second.waits],
      [["nats: server"], 1, false, [true]],
    );
  },
);

posixTest(
  "host: it starts a server only for a whole local cluster without a login, if none answers",
  async () => {
    const { reported, processes } = await run({}, "ECONNREFUSED");
    assertEquals(
      [reported, processes],
      [[
        "nats: localhost:1, started for this cluster",
        SERVICES,
      ], 3],
    );
    await assertRejects(() => run({}, "OTHER"), ConnectionFailure);
    for (
      const login of [
        readLogin("remote:1", undefined, {}),
        readLogin("localhost:1", "user", { NATS_PASSWORD: "x" }),
      ]
    ) {
      await assertRejects(
        () => run({ login }, "ECONNREFUSED"),
        ConnectionFailure,
      );
    }
  },
);

posixTest(
  "host: a node with a journal labels it, and announces its spent values",
  async () => {
    const journals = folderWith();
    const source = { id: "n1", cluster: "old", number: 3 };
    const { announcement } = await run({
      only: ["n2"],
      journals,
      workload: "lin-kv",
      source,
    });
    assertEquals(
      [announcement.source, announcement.spent],
      [source, {
        old: 2,
      }],
    );
    assertEquals(
      ["n1", "n2"].map((id) => existsSync(`${journals}/${id}.workload`)),
      [false, true],
    );
  },
);
