/** Which keys get a tombstone after a snapshot that replaces a topic's rows, on a real node. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { parseType, printTypesHeader, typesHeaderName } from "@samsa/values";
import { startNode } from "samsa";
import { fetchTopicEnd } from "../connector/topics/topic-records.ts";
import { type RoutedRecord, sendRecords } from "../tasks/send-records.ts";
import { deleteMissingKeys } from "./missing-keys.ts";

const node = await startNode();
const kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
const producer = kafka.producer<Uint8Array | null, Uint8Array | null>({ transactionalId: "source" });
after(async () => {
  await kafka.close();
  await node.stop();
});

interface Row {
  readonly key: string | null;
  readonly partition?: number;
  readonly isDeleted?: true;
  readonly keyType?: string;
}

const rows = (...ids: number[]): Row[] => ids.map((id) => ({ key: `{"id":${id}}` }));
const keysOf = (...ids: number[]) => rows(...ids).map(({ key }) => key);
let topics = 0;

/** Writes the rows from before the reset. */
async function topicWith(earlier: readonly Row[]) {
  const topic = `rows-${topics++}`;
  const create = () => kafka.admin().topics.create([{ name: topic, partitions: 2 }]);
  const recordOf = ({ key, partition = 0, isDeleted, keyType }: Row): RoutedRecord => {
    const types = keyType && Buffer.from(printTypesHeader({ topic, key: parseType(keyType) }));
    const headers = types ? [{ key: typesHeaderName, value: types }] : [];
    const value = isDeleted ? null : Buffer.from("{}");
    return { topic, record: { key: key === null ? null : Buffer.from(key), value, partition, headers } };
  };
  const commit = (records: readonly RoutedRecord[]) => producer.transaction((each) => sendRecords(each, records));
  await create();
  await commit(earlier.map(recordOf));
  const start = await fetchTopicEnd(kafka, topic);
  assert(start);
  return {
    write: (written: readonly Row[]) => commit(written.map(recordOf)),
    async recreate() {
      await kafka.admin().topics.delete([topic]);
      await create();
    },
    async finish(unsent: readonly Row[] = [], keysPerPass = 1000) {
      const deleted: string[] = [];
      let transactions = 0;
      const send = async (records: readonly RoutedRecord[]) => {
        deleted.push(...records.map(({ record }) => String(record.key)));
        transactions++;
        await commit(records);
      };
      const { signal } = new AbortController();
      const options = { start, unsent: unsent.map(recordOf), send, signal, keysPerPass };
      return { isComplete: await deleteMissingKeys(kafka, options), deleted: deleted.sort(), transactions };
    },
  };
}

test("only keys without a record since the snapshot's start are deleted, and not again after a restart", async () => {
  const topic = await topicWith([...rows(1, 2, 3, 4, 5), { key: '{"id":4}', isDeleted: true }]);
  await topic.write([...rows(1, 6), { key: '{"id":5}', isDeleted: true }]);
  assert.deepEqual(await topic.finish(rows(3)), { isComplete: true, deleted: keysOf(2), transactions: 1 });
  assert.deepEqual((await topic.finish(rows(3))).deleted, []);
});

test("an empty snapshot deletes all keys", async () => {
  const topic = await topicWith([...rows(1), { key: '{"id":2}', partition: 1 }]);
  assert.deepEqual((await topic.finish()).deleted, keysOf(1, 2));
});

test("a key that the snapshot has written to another partition is not deleted", async () => {
  const topic = await topicWith(rows(1, 2));
  await topic.write([{ key: '{"id":1}', partition: 1 }]);
  assert.deepEqual((await topic.finish()).deleted, keysOf(2));
});

test("a snapshot with more keys than fit into memory is compared in parts, with the same result", async () => {
  const ids = Array.from({ length: 4000 }, (_, id) => id);
  const topic = await topicWith(rows(...ids));
  await topic.write(rows(...ids.filter((id) => id % 10 !== 0)));
  const deleted = keysOf(...ids.filter((id) => id % 10 === 0)).sort();
  assert.deepEqual(await topic.finish([], 1000), { isComplete: true, deleted, transactions: 4 });
});

test("a topic that was recreated during the snapshot loses no key", async () => {
  const topic = await topicWith(rows(1, 2, 3));
  await topic.recreate();
  await topic.write(rows(1, 2));
  assert.deepEqual((await topic.finish()).deleted, []);
});

test("a key of another form stays and is reported, because it can name a current row", async () => {
  const current = { key: '{"id":7}', keyType: "struct<id: int32>" };
  for (const earlier of [
    { key: '{"schema":{"type":"struct"},"payload":{"id":7}}' },
    { key: "\0\0\0\0\x01\x0e" },
    { key: '{"ID":7}' },
    { key: '{"id":"7"}', keyType: "struct<id: string>" },
    { key: null },
  ]) {
    const topic = await topicWith([earlier]);
    await topic.write([current]);
    assert.deepEqual(await topic.finish(), { isComplete: false, deleted: [], transactions: 0 }, String(earlier.key));
  }
});

test("a key of another form that is deleted already is not reported", async () => {
  const topic = await topicWith([{ key: '{"ID":7}' }, { key: '{"ID":7}', isDeleted: true }, ...rows(7, 8)]);
  assert.deepEqual(await topic.finish(rows(7)), { isComplete: true, deleted: keysOf(8), transactions: 1 });
});
