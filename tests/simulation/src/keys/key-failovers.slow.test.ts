/** The writers and followers of keys while leaders are killed, lose their power, and are elected uncleanly. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, KafkaError, silentLogger } from "@samsa/client";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { collect, readEvents, requestAfter, valuesOf } from "./keyed-scene.ts";

function createScene(seed: number) {
  const simulation = createSimulation({ seed });
  const { clock, random } = simulation.world("director");
  const sleep = (ms: number) => new Promise<void>((resolve) => void clock.setTimer(ms, resolve));
  const until = async (what: string, holds: () => boolean): Promise<void> => {
    for (const endMs = clock.monotonicMs() + 120_000; !holds(); await sleep(20))
      assert(clock.monotonicMs() < endMs, what);
  };
  const cluster = new SimulatedCluster(simulation, {
    nodes: { 1: ["broker", "controller"], 2: ["broker"], 3: ["broker"] },
  });
  const clients: Kafka[] = [];
  const connect = (host: string): Kafka => {
    const world = simulation.world(host);
    clients.push(new Kafka({ brokers: cluster.bootstrapServers, world, logger: silentLogger, timeoutMs: 120_000 }));
    return clients.at(-1) as Kafka;
  };
  const play = (assignments: number[][], more: Record<string, string>, work: () => Promise<void>): Promise<void> => {
    const playing = async (): Promise<void> => {
      await cluster.start();
      const configs = { "samsa.key.index": "strict", "min.insync.replicas": "1", ...more };
      await connect("admin")
        .admin()
        .topics.create([{ name: "accounts", assignments, configs }]);
      await work();
      for (const client of clients) await client.close();
      await cluster.stopAll();
    };
    return simulation.settle(playing(), { eventsMax: 20_000_000 });
  };
  const topicOf = (host: string) => connect(host).topic("accounts", { keyed: true });
  return { cluster, random, sleep, until, topicOf, play };
}

for (const seed of seedsOf(1))
  test(`each acknowledged append is in its key's history once, and followers see that history (seed ${seed})`, () => {
    const { cluster, random, sleep, until, topicOf, play } = createScene(seed);
    return play(
      [
        [2, 3],
        [3, 2],
      ],
      {},
      async () => {
        const reader = topicOf("reader");
        const accounts = ["ann", "bob", "eve"].map((key) => ({
          key,
          acknowledged: new Map<number, string>(),
          followers: [collect(reader.follow(key))],
          /** The results of `history`, each with the number of appends that were acknowledged before the call. */
          reads: [] as Promise<[number, string[]]>[],
        }));
        let isOver = false;
        const write = async (host: string, { key, acknowledged }: (typeof accounts)[number]): Promise<void> => {
          const topic = topicOf(host);
          let after: number | null = null;
          for (let count = 0; !isOver; count++) {
            const value: string = `${host} ${count} after ${after}`;
            try {
              after = (await topic.append(key, [value], { after })).offset;
              acknowledged.set(after, value);
            } catch (error) {
              if (!KafkaError.is(error) || error.lastOffset === undefined) throw error;
              after = error.lastOffset;
            }
            await (calm === undefined ? sleep(random.integer(4)) : Promise.race([sleep(2000), calm.promise]));
          }
        };
        // Faults come while the writers are busy, so that responses are lost.
        let calm: PromiseWithResolvers<void> | undefined = Promise.withResolvers();
        const writers = accounts.flatMap((account) => ["one", "two"].map((host) => write(host, account)));
        for (const [round, node] of [2, 3, 2].entries()) {
          calm.resolve();
          calm = undefined;
          await sleep(40 + random.integer(20));
          if (round === seed % 3) cluster.kill(node);
          else cluster.losePower(node);
          calm = Promise.withResolvers();
          for (const { key, followers, acknowledged, reads } of accounts) {
            followers.push(collect(reader.follow(key)));
            const { size } = acknowledged;
            reads.push(reader.history(key).then((records) => [size, valuesOf(records)]));
          }
          await sleep(random.integer(2) * 10_000);
          await cluster.start([node]);
          await until("the replicas are in sync", () => cluster.isWhole);
        }
        isOver = true;
        await Promise.all(writers);
        for (const { key, acknowledged, followers, reads } of accounts) {
          const history = await reader.history(key);
          assert(history.length > 5);
          assert.deepEqual(new Map(history.map(({ offset, value }) => [offset, value])), acknowledged);
          for (const [index, { value }] of history.entries())
            assert(value.endsWith(` after ${history[index - 1]?.offset ?? null}`), value);
          for (const [countMin, values] of await Promise.all(reads))
            assert.deepEqual(values, valuesOf(history).slice(0, Math.max(countMin, values.length)));
          await until("the followers have caught up", () =>
            followers.every(({ values }) => values.length >= history.length),
          );
          for (const follower of followers)
            assert.deepEqual(follower, { values: valuesOf(history), outcome: undefined });
        }
      },
    );
  });

test("after an unclean election, a follower and a page with lost records fail, and an earlier page continues", () => {
  const { cluster, until, topicOf, play } = createScene(1);
  return play([[2, 3]], { "unclean.leader.election.enable": "true" }, async () => {
    const [writer, reader] = [topicOf("writer"), topicOf("reader")];
    const follower = collect(reader.follow("ann"));
    const page = readEvents(await reader.respond(requestAfter(undefined), "ann"));
    await writer.send({ key: "ann", value: "kept" });
    await until("the page has the record", () => page.events.length === 1);
    const keptId = page.lastEventId;
    await cluster.stop(3);
    await writer.send({ key: "ann", value: "lost" });
    await until("both have the record", () => page.events.length === 2 && follower.values.length === 2);
    cluster.kill(2);
    await cluster.start([3]);
    await writer.send(["a", "b"].map((value) => ({ key: "ann", value })));
    await until("both notice", () => page.hasEnded && follower.outcome !== undefined);
    assert.deepEqual(follower, { values: ["kept", "lost"], outcome: "OFFSET_OUT_OF_RANGE" });
    const lost = readEvents(await reader.respond(requestAfter(page.lastEventId), "ann"));
    const kept = readEvents(await reader.respond(requestAfter(keptId), "ann"));
    await until("both requests are answered", () => lost.events.length > 0 && kept.events.length === 2);
    assert.deepEqual(lost.events, [["gone", null]]);
    assert.deepEqual(kept.events, [
      ["message", "a"],
      ["message", "b"],
    ]);
  });
});
