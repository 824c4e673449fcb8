/** The topic of configurations is replayed again after it has lost records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ConfigStore } from "./configurations.ts";

test("a worker that rereads connect-configs from the start repeats no old deletion or restart of a connector", async () => {
  const events: string[] = [];
  const configurations: ConfigStore = new ConfigStore({
    changed: (name) => events.push(configurations.get(name)?.config.version ?? "deleted"),
    restart: () => events.push("restart"),
    leveled() {},
  });
  const store = (version: string): void =>
    configurations.replay("connector-shop", JSON.stringify({ properties: { version } }));
  store("second");
  const replayed = Promise.withResolvers<void>();
  configurations.clear(replayed.promise);
  store("first");
  configurations.replay("connector-shop", undefined);
  assert.deepEqual(configurations.names, ["shop"]);
  store("second");
  configurations.replay("restart-connector-shop", "{}");
  replayed.resolve();
  await replayed.promise;
  store("third");
  assert.deepEqual(events, ["second", "second", "third"]);
});

test("a connector is lost and not deleted if the restored connect-configs ends with an earlier deletion of its name", async () => {
  const events: string[] = [];
  const configurations = new ConfigStore({
    changed: () => events.push("changed"),
    lost: () => events.push("lost"),
    restart() {},
    leveled() {},
  });
  const stored = JSON.stringify({ properties: {} });
  configurations.replay("connector-shop", stored);
  const replayed = Promise.withResolvers<void>();
  configurations.clear(replayed.promise);
  for (const text of [stored, undefined]) configurations.replay("connector-shop", text);
  replayed.resolve();
  await replayed.promise;
  assert.deepEqual(events, ["changed", "lost"]);
});
