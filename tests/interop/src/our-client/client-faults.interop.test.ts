/**
 * Samsa's client behind a network that cuts, stalls and loses responses, while brokers and the programs that use it are
 * killed: every promise settles; what was acknowledged is in the log once, in order, at the reported offset; and
 * what was committed does not come again.
 *
 * Five kills by default. The long run, 50 kills at three brokers of Apache Kafka:
 *   SAMSA_CLIENT_KILLS=50 SAMSA_INTEROP_BROKER=apache-kafka node tools/run.mjs --bin node --test
 *   tests/interop/src/our-client/client-faults.interop.test.ts
 */
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { brokerUnderTest } from "../targets.ts";
import { CheckedPrograms } from "./checked-programs.ts";
import { FaultyProxy } from "./faulty-proxy.ts";

const partitions = 3;
const requestTimeoutMs = 2000;
const sessionTimeoutMs = 5000;
const topic = "faults";
const kills = Number(process.env.SAMSA_CLIENT_KILLS ?? 5);

/** Every partition has a replica on each node. */
const nodeCount = 3;

const proxies: FaultyProxy[] = [];
let cluster: RunningCluster;

before(async () => {
  cluster = await RunningCluster.start({
    nodes: nodeCount,
    properties: { "group.min.session.timeout.ms": String(sessionTimeoutMs) },
    addressOf: async (port) => {
      const proxy = await FaultyProxy.listen(port);
      proxies.push(proxy);
      return proxy.address;
    },
  });
});

after(async () => {
  await cluster?.close();
  for (const proxy of proxies) proxy.close();
});

const each = (fault: (proxy: FaultyProxy) => void): void => proxies.forEach(fault);

async function restart(round: number): Promise<void> {
  const id = cluster.ids[round % nodeCount] as number;
  await cluster.kill(id);
  await cluster.start(id);
}

/** Each fault lasts until some of the client's timeouts have expired. */
const faults: readonly (() => Promise<void>)[] = [
  async () => each((proxy) => proxy.cut()),
  async () => {
    each((proxy) => proxy.dropResponses());
    await sleep(requestTimeoutMs / 4);
  },
  async () => {
    each((proxy) => proxy.stall());
    await sleep(1.5 * requestTimeoutMs);
  },
  async () => {
    each((proxy) => proxy.dropResponses());
    await sleep(1.5 * requestTimeoutMs);
  },
];

/**
 * Each kill is combined with a network fault; twelve kills cover all combinations. Programs are killed while a broker
 * is still restarting.
 */
async function disturb(programs: CheckedPrograms): Promise<void> {
  const { writer, reader } = programs;
  let restarting = Promise.resolve();
  const victims = [
    async (round: number) => {
      await restarting;
      restarting = restart(round);
      // The next restart, or the end of the test, reports the error.
      restarting.catch(() => {});
    },
    () => writer.restart(),
    () => reader.restart(),
  ];
  for (let kill = 0; kill < kills; kill++) {
    await programs.goOn();
    const killed = victims[kill % victims.length]?.(Math.floor(kill / victims.length));
    await faults[kill % faults.length]?.();
    each((proxy) => proxy.heal());
    await killed;
  }
  await restarting;
  await programs.goOn();
}

test(`no acknowledged record is lost or duplicated in ${kills} kills (${brokerUnderTest})`, async (context) => {
  const brokers = cluster.bootstrap;
  await using kafka = new Kafka({ brokers, requestTimeoutMs });
  await kafka.admin().topics.create([{ name: topic, partitions, replicationFactor: nodeCount }]);
  const programs = new CheckedPrograms({ brokers, topic, partitions, requestTimeoutMs, sessionTimeoutMs });
  try {
    await disturb(programs);
    context.diagnostic(await programs.endAndCompare(kafka));
  } finally {
    await programs.kill();
  }
});
