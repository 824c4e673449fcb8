/**
 * Calls that were sent to Kafka Connect 4.3.1 get the same status, fields and states here.
 * `testdata/kafka-connect-rest.jsonl` has them in order: first about `shop`, a connector of Debezium, which has a
 * stand-in with the same settings here; then about Kafka's connectors for files.
 */

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { type SourceOffset, source } from "@samsa/connect/connector";
import { openTestWorker } from "@samsa/connect/testing";
import { sleep } from "@samsa/env";
import { startNode } from "samsa";
import { createAuthenticator } from "./login.ts";
import { createConnectServer } from "./server.ts";

interface Recorded {
  readonly method: string;
  readonly path: string;
  readonly body: unknown;
  readonly status: number;
  readonly location: string | null;
  readonly answer: unknown;
}

const recorded = readFileSync(new URL("./testdata/kafka-connect-rest.jsonl", import.meta.url), "utf8")
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line) as Recorded);

/** How long states may take to follow a change. */
const settledMsMax = 15_000;

const given = { type: "string", optional: true } as const;

function debeziumStandIn(offset: SourceOffset) {
  return source({
    config: {
      "database.hostname": "string",
      "database.port": given,
      "database.user": "string",
      "database.password": given,
      "database.dbname": "string",
      "topic.prefix": "string",
      "schema.include.list": given,
      "plugin.name": given,
      "slot.name": given,
      "publication.autocreate.mode": given,
      "heartbeat.interval.ms": given,
    },
    async *read() {
      yield { partition: { server: "shop" }, offset, records: [{ topic: "shop.shop.items", value: { value: "x" } }] };
    },
  });
}

/** These depend on the worker, and so does the wording of messages. */
const own: ReadonlySet<string> = new Set(["message", "worker_id", "version", "commit", "kafka_cluster_id", "level"]);
/** Settings are described in our own words, and files have more offsets. */
const described: ReadonlySet<string> = new Set(["documentation", "group", "order_in_group", "width", "display_name"]);

function comparable(value: unknown, key = ""): unknown {
  if (own.has(key) || described.has(key)) return key;
  if (key === "errors") return (value as readonly string[]).length;
  if (key === "position") return typeof value;
  if (Array.isArray(value)) return value.map((each) => comparable(each));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, comparable(each, name)]));
}

interface Validated {
  readonly error_count: number;
  readonly configs: readonly {
    readonly definition: object;
    readonly value: { readonly name: string; readonly errors: readonly string[] };
  }[];
}

/** Which settings are wrong, and which fields describe a setting. Each connector has settings of its own. */
function validated({ error_count: count, configs }: Validated): unknown {
  const [first] = configs;
  const wrong = configs.filter(({ value }) => value.errors.length > 0).map(({ value }) => value.name);
  const fields = [first?.definition, first?.value].map((described) => Object.keys(described ?? {}).toSorted());
  return { count, wrong: wrong.toSorted(), fields };
}

function shapeOf({ path }: Recorded, response: unknown): unknown {
  if (path.endsWith("/config/validate")) return validated(response as Validated);
  if (path === "/connector-plugins/JsonConverter/config")
    return comparable((response as readonly { readonly name: string }[]).find(({ name }) => name === "schemas.enable"));
  return comparable(response);
}

test("requests recorded from Kafka Connect get the same status codes, fields and states", async (context) => {
  await using node = await startNode();
  const folder = mkdtempSync(join(tmpdir(), "samsa-connect-"));
  context.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "_data_in1.txt"), "one\ntwo\n");
  const stored = recorded.find(({ method, path }) => method === "GET" && path === "/connectors/shop/offsets")
    ?.answer as { readonly offsets: readonly [{ readonly offset: SourceOffset }] };
  const name = "io.debezium.connector.postgresql.PostgresConnector";
  await using opened = await openTestWorker(node.bootstrapServers, {
    connectors: { [name]: debeziumStandIn(stored.offsets[0].offset) },
    access: { allowedPath: async (path) => join(folder, path.replaceAll("/", "_")) },
  });
  const { worker, kafka } = opened;
  const { clock } = kafka.cluster.world;
  await kafka.admin().topics.create([{ name: "files", partitions: 1 }]);
  const server = createConnectServer({
    worker,
    authenticate: createAuthenticator(undefined),
    version: "test",
  });
  context.after(() => server.close());
  const address = await server.listen({ host: "127.0.0.1", port: 0 });
  const request = async ({ method, path, body }: Pick<Recorded, "method" | "path" | "body">) => {
    const text = typeof body === "string" ? body : JSON.stringify(body);
    const response = await fetch(address + path, { method, ...(body === null ? {} : { body: text }) });
    const responded = await response.text();
    const result: unknown = responded === "" ? null : JSON.parse(responded);
    return { status: response.status, location: response.headers.get("location"), answer: result };
  };
  const first = recorded.find(({ status, path }) => status === 409 && path === "/connectors");
  assert.equal((await request({ method: "POST", path: "/connectors", body: first?.body })).status, 201);
  await opened.reaches("shop", "RUNNING", 0);
  for (const call of recorded) {
    const expected = shapeOf(call, call.answer);
    const endMs = clock.monotonicMs() + settledMsMax;
    for (;;) {
      const { status, location, answer: response } = await request(call);
      const what = `${call.method} ${call.path}: ${JSON.stringify(response)}`;
      try {
        assert.equal(status, call.status, what);
        assert.equal(location?.replace(address, ""), call.location?.replace(/^http:\/\/[^/]+/, ""), what);
        assert.partialDeepStrictEqual(shapeOf(call, response), expected, what);
        break;
      } catch (error) {
        // States and offsets follow a change; everything else gets its response at once.
        if (call.method !== "GET" || clock.monotonicMs() > endMs) throw error;
        await sleep(clock, 20);
      }
    }
  }
});
