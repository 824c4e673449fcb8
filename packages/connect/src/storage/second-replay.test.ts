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
