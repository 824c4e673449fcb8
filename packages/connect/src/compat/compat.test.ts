/** Connectors of 0.4 in today's worker. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ObjectStore } from "@samsa/env";
import { toRawJsonNumber } from "@samsa/values";
import { findPlugin } from "../configuration/plugins.ts";
import { toSettingDefinition } from "../configuration/read-settings.ts";
import { type ConnectorContext, type SinkConnector, type SinkRecord, sink } from "../connector/index.ts";
import { builtInConnectors } from "../connectors/built-in.ts";
import { S3ObjectKeys } from "../connectors/s3/object-names.ts";
import { createTestPlugin } from "../testing/open-worker.ts";
import { pluginsAsInRelease04 } from "./plugins.ts";
import { withPlace } from "./store-place.ts";

const recordOf = (value: unknown) =>
  ({
    topic: "orders",
    originalTopic: "shop.orders",
    key: { value: null },
    value: { value },
    headers: [],
  }) as unknown as SinkRecord;

/** Starts a task on a store with these keys, and returns the folder of its first object. */
async function writeObject(keys: string[], isUpgraded: boolean, settings = {}): Promise<string> {
  const store = {
    put: async (key: string) => keys.push(key),
    list: (prefix: string) => keys.filter((key) => key.startsWith(prefix)).map((key) => ({ key })),
  };
  const config = { "topics.dir": "topics", "directory.delim": "/", "file.delim": "+", ...settings };
  const names = new S3ObjectKeys({ config } as never, { store: store as never, prefix: "" });
  const folder = await names.folderOf(recordOf(1), isUpgraded);
  keys.push(await names.keyOf({ folder, topic: "shop.orders", topicId: "a", partition: 0, firstOffset: 1 }));
  return folder;
}

test("a context's store needs no place in a mock of 0.5, and has one for a program of 0.4", async () => {
  const openObjectStore = async () => ({ location: "/data" }) as ObjectStore;
  const mock: Pick<ConnectorContext<never>, "openObjectStore"> = { openObjectStore };
  const store = await mock.openObjectStore({ folder: "/data" });
  withPlace(store);
  const place: string = store.place;
  assert.equal(place, "/data");
});

const objectOf04 = "topics/shop.orders/partition=0/shop.orders+0+0000000000.json";

test("an s3 sink with a router keeps the folder of 0.4, also after a restart", async () => {
  const keys = [objectOf04];
  assert.deepEqual([await writeObject(keys, true), await writeObject(keys, true)], ["shop.orders", "shop.orders"]);
});

test("an s3 sink uses the routed folder if it is new, or if 0.5 or Kafka Connect has written last", async () => {
  assert.equal(await writeObject([objectOf04], false), "orders");
  assert.equal(await writeObject([objectOf04, "topics/_topic-ids/shop.orders/id=a"], true), "orders");
  assert.equal(await writeObject(["topics/orders/partition=0/orders+0+0000000000.json"], true), "orders");
});

test("folder.topic overrides the folder of an s3 sink", async () => {
  assert.equal(await writeObject([objectOf04], true, { "folder.topic": "routed" }), "orders");
  assert.equal(await writeObject([], false, { "folder.topic": "original" }), "shop.orders");
});

test("with the compatibility 0.4, both kinds of custom sinks get numbers and bigints for exact numbers", async () => {
  const written: unknown[] = [];
  const write = (records: readonly SinkRecord[]) => void written.push(records[0]?.value.value);
  const plugins = [sink({ config: {}, write }), sink({ config: {}, open: () => ({ write }) })].map((each) =>
    createTestPlugin("own", each),
  );
  for (const plugin of pluginsAsInRelease04(plugins, "", []).connectors) {
    const connector = (await plugin.load()) as SinkConnector;
    const opened = connector.open ? await connector.open({} as never) : connector;
    await opened.write([recordOf({ all: ["59.913868000000001", `${2n ** 70n}`].map(toRawJsonNumber) })], {} as never);
  }
  assert.deepEqual(written, Array(2).fill({ all: [59.913868, 2n ** 70n] }));
});

test("with the compatibility 0.4, Cast prints no exponent and adds no missing field", () => {
  const plugin = findPlugin(pluginsAsInRelease04([], "", []).transforms, "Cast");
  const cast = plugin?.create({ spec: ["a:string", "b:string", "c:int32"] } as never, "value", () => 0);
  assert.deepEqual(cast?.(recordOf({ a: 12500000.5, b: 0.0005 }))?.value.value, { a: "12500000.5", b: "0.0005" });
});

test("with the compatibility 0.4, file-source reads a last line and mirror leaves out hr.internal", async () => {
  const { connectors } = pluginsAsInRelease04(builtInConnectors(""), "", []);
  const defaultOf = async (connector: string, setting: string) =>
    toSettingDefinition((await connectors.find(({ name }) => name === connector)!.load()).config[setting]!).default;
  assert.equal(await defaultOf("file-source", "last.line"), "read");
  assert(
    ((await defaultOf("mirror", "topics.exclude")) as string[]).some((each) => new RegExp(each).test("hr.internal")),
  );
});
