/** The entrances of a broker on a simulated network. `cores.slow.test.ts` uses them with real processes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ConnectionOwner } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import type { CoreAddresses } from "../configuration/node-config.ts";
import { CoreLinks, entranceHost, guardWithSecret } from "./core-links.ts";

test("an entrance passes on only the connections that begin with its secret, and replaces those to its listener", async () => {
  const simulation = createSimulation({ seed: 1 });
  const settle = () => simulation.run({ eventsMax: 1000 });
  const world = simulation.world(entranceHost);
  const events: string[] = [];
  const ownerOf = (name: string, text = ""): ConnectionOwner => {
    const buffer = Buffer.alloc(100);
    return {
      opened: (connection) => void (text && connection.write([Buffer.from(text)])),
      buffer: () => buffer,
      received: (length) => void events.push(`${name} got ${buffer.toString("utf8", 0, length)}`),
      closed: () => void events.push(`${name} closed`),
    };
  };
  const guarded = guardWithSecret(world);
  const [listener, entrance] = [9092, 9000].map((port) => ({ host: entranceHost, port }));
  assert(listener && entrance);
  void world.network.listen(listener, () => ({ ...ownerOf("listener"), closed() {} }));
  void guarded.world.network.listen(entrance, () => ownerOf("entrance"));
  await settle();
  let update: (others: readonly CoreAddresses[]) => void = () => {};
  const network = new CoreLinks({ announce() {}, watch: (each) => (update = each) }).route(world.network);

  network.connect(listener, ownerOf("early", "a"));
  world.network.connect(entrance, ownerOf("stranger", "b".repeat(40)));
  await settle();
  assert.deepEqual(events.splice(0).sort(), ["listener got a", "stranger closed"]);
  update([{ listeners: [], entrances: [{ replaces: [listener], port: entrance.port, secret: guarded.secret }] }]);
  network.connect(listener, ownerOf("core", "c"));
  await settle();
  assert.deepEqual(events.sort(), ["early closed", "entrance got c"]);
});
