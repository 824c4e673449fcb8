/** Runs the recipes for frameworks as the manual has them, in a project that has installed the packed package. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { json, Kafka, text } from "@samsa/client";
import { startNode } from "samsa";
import { installProject } from "../kafkajs/projects.ts";
import { newExternalDirectory, packSamsa } from "../package/packed-package.ts";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { freePorts } from "../targets.ts";
import { stepsOf } from "./steps.ts";

const root = join(import.meta.dirname, "../../../..");
const waiting = { timeout: 60_000, interval: 100 };
const project = newExternalDirectory();
const next = join(project, "node_modules/next/dist/bin/next");
const withoutTelemetry = { NEXT_TELEMETRY_DISABLED: "1" };

const dependencies = {
  samsa: `file:${await packSamsa(newExternalDirectory())}`,
  "@nestjs/common": "12.7.2",
  "@nestjs/core": "12.7.0",
  "@nestjs/platform-express": "12.6.3",
  "@types/node": "26.6.13",
  "reflect-metadata": "0.2.2",
  rxjs: "7.8.2",
  fastify: "5.12.10",
  next: "16.5.3",
  react: "19.3.1",
  "react-dom": "19.3.1",
};
await installProject(project, "npm", { type: "module", dependencies });
for (const page of ["frameworks", "checklist"])
  for (const { file = "", code } of stepsOf(readFileSync(join(root, `docs/develop/${page}.md`), "utf8"))) {
    mkdirSync(dirname(join(project, file)), { recursive: true });
    writeFileSync(join(project, file), code);
  }

function start(context: TestContext, args: readonly string[], env: Record<string, string>, cwd = project): Daemon {
  const service = startDaemon(process.execPath, args, { cwd, env: { ...withoutTelemetry, ...env } });
  context.after(() => service.process.kill("SIGKILL"));
  return service;
}

/** Checks an order, the timeout in an outage, and a SIGTERM during a request. */
async function checkService(context: TestContext, args: readonly string[], { consumes = true } = {}): Promise<void> {
  await using node = await startNode({ topics: { orders: 1 } });
  await using kafka = new Kafka(node.clientOptions);
  const [port] = await freePorts(1);
  const service = start(context, args, { BROKERS: node.bootstrapServers, PORT: String(port) });
  const url = `http://localhost:${port}/orders`;
  await context.waitFor(() => fetch(url), waiting);
  const headers = { "content-type": "application/json" };
  const post = async (id: string): Promise<number> =>
    (await fetch(url, { method: "POST", headers, body: JSON.stringify({ id, cents: 500 }) })).status;

  assert.equal(await post("first"), 201, service.output());
  if (consumes) await service.printed(/Billed first/);

  const outage = node.inject({ api: "PRODUCE", hang: true });
  assert.equal(await post("late"), 500);
  outage.clear();
  assert.equal(await post("after"), 201);

  const delay = node.inject({ api: "PRODUCE", hang: true });
  const last = post("last");
  await delay.triggered;
  const ended = service.end("SIGTERM", 25_000);
  // A server that is closing refuses connections, or responds with 503.
  await context.waitFor(
    async () => assert.equal((await fetch(url).catch(() => undefined))?.status ?? 503, 503),
    waiting,
  );
  delay.clear();
  assert.equal(await last, 201, service.output());
  await ended;

  const { rows } = await kafka.table("orders", { key: text, value: json(), allowExpiry: true });
  assert.deepEqual([...rows.keys()], ["first", "late", "after", "last"]);
  if (!consumes) return;
  const [group] = await kafka.admin().groups.describe(["billing"]);
  assert.deepEqual(group?.error ?? group?.members, [], "the consumer has left its group");
}

test("the recipe for NestJS compiles, sends, consumes, and finishes a request at SIGTERM", async (context) => {
  const options = "--strict --module nodenext --types node --experimentalDecorators --emitDecoratorMetadata";
  const compiler = join(root, "node_modules/typescript/bin/tsc");
  await run(process.execPath, [compiler, ...options.split(" "), "--skipLibCheck", "--outDir", "nest", "main.ts"], {
    cwd: project,
  });
  await checkService(context, ["nest/main.js"]);
});

test("the recipe for Fastify sends, consumes, and finishes a request at SIGTERM", (context) =>
  checkService(context, ["server.js"]));

test("the route handler for Next.js builds without a broker, sends, and finishes a request at SIGTERM", async (context) => {
  await run(process.execPath, [next, "build"], { cwd: project, env: withoutTelemetry, timeoutMs: 300_000 });
  await checkService(context, [next, "start", "--hostname", "localhost"], { consumes: false });
});

test("each instance returns the count of every key, also after the other one has stopped", async (context) => {
  await using node = await startNode({ topics: { visits: 4 } });
  await using kafka = new Kafka(node.clientOptions);
  const keys = ["ann", "bob", "cy", "dee", "eve", "fay", "gus", "a/b ü?"];
  const visits = keys.flatMap((key, index) => Array.from({ length: index + 1 }, () => ({ key, value: "home" })));
  await kafka.producer().send("visits", visits);
  const [one = "", other = ""] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const [first] = [one, other].map((ENDPOINT) =>
    start(context, [join(project, "counts.js")], { BROKERS: node.bootstrapServers, ENDPOINT }, newExternalDirectory()),
  );
  const lookUp = (endpoint: string, query = ""): Promise<unknown[]> =>
    Promise.all(
      keys.map(async (key) => {
        const response = await fetch(`http://${endpoint}/counts/${encodeURIComponent(key)}${query}`);
        return response.ok ? response.json() : response.status;
      }),
    );
  const counts = keys.map((_, index) => ({ count: index + 1 }));
  await context.waitFor(async () => {
    for (const endpoint of [one, other]) {
      assert((await lookUp(endpoint, "?forwarded=1")).includes(503), "an instance lacks some keys");
      assert.deepEqual(await lookUp(endpoint), counts);
    }
  }, waiting);
  assert.equal(await first?.end("SIGTERM"), 0, first?.output() ?? "");
  await context.waitFor(async () => assert.deepEqual(await lookUp(other), counts), waiting);
});
