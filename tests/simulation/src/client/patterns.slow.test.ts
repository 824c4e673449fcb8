/**
 * Members that subscribe by pattern, in virtual time, while topics are created, deleted and created again, metadata
 * requests fail, a partition is refused and fetch sessions are lost. Every record is read soon, and once. Errors of
 * metadata or fetch requests alone cause no rebalance.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type Kafka, KafkaError, silentLogger, text } from "@samsa/client";
import { seedsOf } from "@samsa/env/seeds";
import { errorCode } from "@samsa/protocol";
import type { FetchResponse } from "@samsa/protocol/messages/fetch-response";
import { follow, OneNode, type TextConsumer } from "./one-node.ts";

const scene = new OneNode();
const { sleep, until } = scene;
const seeds = seedsOf(1);
const rounds = 12;
const metadataAgeMsMax = 3000;
const sessionTimeoutMs = 6000;

before(() => scene.start());
after(() => scene.stop());

/** The faults between a client and its node. */
interface Faults {
  isMetadataLost: boolean;
  /** The index of the partition that is refused, in every topic. */
  refused: number;
  /** Changes the next fetch response, or throws instead. */
  fetched: ((response: FetchResponse) => void) | undefined;
}

function addFaults({ cluster }: Kafka): Faults {
  const faults: Faults = { isMetadataLost: false, refused: -1, fetched: undefined };
  const send = cluster.send.bind(cluster) as (...args: Parameters<typeof cluster.send>) => Promise<unknown>;
  cluster.send = (async (...args) => {
    const { name } = args[1].request;
    if (name === "MetadataRequest" && faults.isMetadataLost) {
      await sleep(2000);
      throw lost("metadata");
    }
    const response = await send(...args);
    if (name !== "FetchRequest") return response;
    const fetch = response as FetchResponse;
    for (const { partitions } of fetch.responses)
      for (const data of partitions)
        if (data.partitionIndex === faults.refused) data.errorCode = errorCode.KAFKA_STORAGE_ERROR;
    const { fetched } = faults;
    faults.fetched = undefined;
    fetched?.(fetch);
    return response;
  }) as typeof cluster.send;
  return faults;
}

function lost(what: string): KafkaError {
  return new KafkaError("CONNECTION_FAILED", `the answer is lost: ${what}`, { retriable: true });
}

const sessionCodes = [
  errorCode.FETCH_SESSION_ID_NOT_FOUND,
  errorCode.INVALID_FETCH_SESSION_EPOCH,
  errorCode.FETCH_SESSION_TOPIC_ID_ERROR,
];

async function play(seed: number, protocol: "classic" | "consumer"): Promise<void> {
  const { random } = scene.simulation.world("client");
  const prefix = `${protocol}-${seed}`;
  const partitions = 2;
  const written: string[] = [];
  const read: string[] = [];
  const topics: string[] = [];
  const producer = scene.kafka.producer();
  const write = async (): Promise<void> => {
    for (const topic of topics)
      for (let partition = 0; partition < partitions; partition++) {
        const value = `${topic}-${partition}: ${written.length}`;
        written.push(value);
        await producer.send(topic, { value, partition });
      }
  };
  const isRead = (matches = (_value: string): boolean => true) => {
    const seen = new Set(read);
    return written.every((value) => seen.has(value) || !matches(value));
  };
  const create = async (topic: string): Promise<void> => {
    await scene.createTopic(topic, 0, { partitions });
    topics.push(topic);
  };
  let changes = 0;
  const changed = () => void changes++;
  const kafka = scene.connect({ metadataAgeMsMax, logger: silentLogger });
  const faults = addFaults(kafka);
  await create(`${prefix}-first`);
  const options = {
    group: prefix,
    protocol,
    topics: new RegExp(`${prefix}-.*`),
    from: "earliest",
    value: text,
  } as const;
  const members = [0, 1].map(() =>
    kafka.consumer({ ...options, sessionTimeoutMs, onAssigned: changed, onRevoked: changed, onLost: changed }),
  );
  const overs = members.map((member) => follow(member as TextConsumer, read).over);
  await write();
  await until("the first records are read", isRead);
  await until("both members read", () => members.every(({ assignment }) => assignment.length > 0));

  /** Checks that the group does not rebalance during `work`. */
  const still = async (work: () => Promise<void>): Promise<void> => {
    await sleep(2 * metadataAgeMsMax + 6000);
    const before = changes;
    await work();
    assert.equal(changes, before, "the members keep their partitions");
  };
  const actions: (() => Promise<void>)[] = [
    () => create(`${prefix}-${topics.length}`),
    async () => {
      const topic = topics.splice(random.integer(topics.length), 1)[0] as string;
      await scene.kafka.admin().topics.delete([topic]);
      await sleep(random.integer(12_000));
      await create(topic);
    },
    () =>
      still(async () => {
        faults.isMetadataLost = true;
        await write();
        await sleep(3 * sessionTimeoutMs);
        assert(isRead(), "what is known is read without metadata");
        faults.isMetadataLost = false;
      }),
    () =>
      still(async () => {
        faults.refused = random.integer(partitions);
        await write();
        await until("the others are read", () => isRead((value) => !value.includes(`-${faults.refused}: `)), 2000);
        faults.refused = -1;
      }),
    () =>
      still(async () => {
        for (let count = 0; count < 5; count++) {
          faults.fetched = (response) => {
            if (random.integer(2) === 0) throw lost("a fetch");
            Object.assign(response, { errorCode: sessionCodes[random.integer(3)], sessionId: 0, responses: [] });
          };
          await write();
          await until("a lost session holds up nobody", isRead, 3000);
        }
      }),
  ];
  for (let round = 0; round < rounds; round++) {
    await actions[random.integer(actions.length)]?.();
    await write();
    await until("all is read", isRead, 2 * metadataAgeMsMax + 6000);
  }
  await kafka.close();
  await Promise.all(overs);
  await producer.close();
  assert.deepEqual(read.toSorted(), written.toSorted());
}

for (const protocol of ["classic", "consumer"] as const)
  for (const seed of seeds)
    test(`a consumer reads the topics that match its pattern (${protocol}, seed ${seed})`, () =>
      scene.play(() => play(seed, protocol)));
