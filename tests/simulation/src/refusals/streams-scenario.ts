/**
 * The instances of a `@samsa/streams` application with partial faults: single partitions, responses, logins and
 * coordinators are refused, while everything else works.
 *
 * Invariants: with exactly-once every record counts once, with at-least-once none is lost; no instance stops by itself;
 * everything is done soon after the last fault; there are not too many metadata requests; every promise settles; two
 * runs of a seed have the same trace hash.
 */
import { type Logger, silentLogger } from "@samsa/env";
import { compareWork, everythingIsDone, expectedWork, type Guarantee, writeEvents } from "../streams/counted-work.ts";
import { applicationId, partitionsOf } from "../streams/counting-application.ts";
import { SimulatedInstance } from "../streams/simulated-instance.ts";
import { injectRandomFault } from "./random-faults.ts";
import { FaultInjectionCluster, hostsOf } from "./stage.ts";

const instances = 2;
const faultCount = 25;
const events = 120;
/**
 * The time limit to complete everything after the last fault: a session may have to expire, and stores may have to be
 * restored.
 */
const doneMsMax = 20_000;

const settings = {
  "group.streams.initial.rebalance.delay.ms": "0",
  "group.streams.assignment.interval.ms": "0",
  "group.streams.min.session.timeout.ms": "1000",
  "group.streams.session.timeout.ms": "4000",
  "group.streams.min.heartbeat.interval.ms": "100",
  "group.streams.heartbeat.interval.ms": "500",
};

export interface RefusedStreamsResult {
  readonly seed: number;
  readonly hash: string;
  readonly guarantee: Guarantee;
  readonly virtualMs: number;
  readonly copies: number;
  readonly faults: Readonly<Record<string, number>>;
}

/** Rejects with the invariants that are violated. */
export async function runRefusedStreams(
  seed: number,
  { logger = silentLogger }: { readonly logger?: Logger } = {},
): Promise<RefusedStreamsResult> {
  const stage = new FaultInjectionCluster(seed, logger, settings);
  const { random } = stage.director;
  const guarantee = random.integer(3) === 0 ? "at-least-once" : "exactly-once";
  let copies = 0;
  await stage.play(
    scenes(stage, guarantee).then((count) => {
      copies = count;
    }),
  );
  const hash = stage.simulation.traceHash();
  const virtualMs = Math.floor(stage.nowMs);
  return { seed, hash, guarantee, virtualMs, copies, faults: Object.fromEntries(stage.refusals.counts) };
}

async function scenes(stage: FaultInjectionCluster, guarantee: Guarantee): Promise<number> {
  const { random } = stage.director;
  await stage.cluster.start();
  const observer = stage.observer();
  await stage.createTopics(observer, partitionsOf);
  const commitIntervalMs = 100 + random.integer(500);
  const running = Array.from({ length: instances }, (_, index) => {
    const host = `instance-${index + 1}`;
    const brokers = stage.cluster.bootstrapServers;
    const around = () => stage.refusingWorld(host);
    return new SimulatedInstance(stage.simulation, { host, brokers, guarantee, commitIntervalMs, around });
  });
  for (const instance of running) instance.start();
  const writing = writeEvents(stage.observer("producer"), stage.director, { events, pauseMsMax: 100 });
  await disturb(stage);
  stage.logger.info("peace");
  await writing;
  const expected = await expectedWork(observer);
  await everythingIsDone(observer, expected, doneMsMax);
  stage.logger.info("everything is done");
  for (const instance of running) await stage.watch(`close of ${instance.host}`, instance.close());
  const copies = await compareWork(observer, expected, guarantee);
  await observer.close();
  await stage.cluster.stopAll();
  return copies;
}

async function disturb(stage: FaultInjectionCluster): Promise<void> {
  const { random } = stage.director;
  const internal = [`${applicationId}-totals-store-changelog-0`, `${applicationId}-totals-store-repartition-1`];
  const targets = {
    partitions: [...stage.leaders.keys(), ...internal],
    partitionApis: ["PRODUCE", "FETCH", "FETCH", "LIST_OFFSETS", "METADATA", "TXN_OFFSET_COMMIT", "OFFSET_COMMIT"],
    groups: [applicationId],
    groupApis: ["STREAMS_GROUP_HEARTBEAT", "OFFSET_COMMIT", "TXN_OFFSET_COMMIT"],
    transactionalIds: ["producers", `${applicationId}-*`],
    brokers: hostsOf(stage),
    responses: ["PRODUCE", "FETCH", "STREAMS_GROUP_HEARTBEAT", "TXN_OFFSET_COMMIT", "END_TXN", "OFFSET_FETCH"],
  } as const;
  const pauseMs = 50 + random.integer(800);
  for (let count = 0; count < faultCount; count++) {
    await stage.sleep(random.integer(pauseMs));
    injectRandomFault(stage.refusals, random, targets);
  }
  stage.refusals.end();
}
