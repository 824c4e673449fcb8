/**
 * Every client produces with every codec that it supports, and every client that can assign partitions reads everything
 * back; keys, values, headers and timestamps are compared byte for byte. Prints client × codec × direction with record
 * counts.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createTopics } from "../requests/admin.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import {
  type ClientTarget,
  type Codec,
  codecs,
  type ProducerClient,
  producers,
  readByConfluent,
  readers,
} from "./clients.ts";
import type { ReadRecord } from "./records.ts";

const recordsPerCell = 400;
let setup: NodeSetup;
let broker: RunningBroker;
/** Row → codec → the number of records that were read back unchanged. */
const table = new Map<string, Map<Codec, number>>();

function count(row: string, codec: Codec, records: number): void {
  const cells = table.get(row) ?? new Map<Codec, number>();
  cells.set(codec, (cells.get(codec) ?? 0) + records);
  table.set(row, cells);
}

before(async () => {
  setup = await setUpNode({ properties: { "auto.create.topics.enable": "false" } });
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
  console.log(`\nclient × codec × direction on ${brokerUnderTest}, records that arrived with every byte:`);
  console.log(`  ${"".padEnd(34)}${codecs.map((codec) => codec.padStart(8)).join("")}`);
  for (const [row, cells] of table)
    console.log(`  ${row.padEnd(34)}${codecs.map((codec) => String(cells.get(codec) ?? "–").padStart(8)).join("")}`);
});

/**
 * The records that every reader must return: offsets from 0, and the producer's timestamps. If the producer cannot set
 * timestamps, they are the ones that librdkafka reads, which must be close to the current time.
 */
async function expectedRecords(
  client: ProducerClient,
  where: ClientTarget,
  sent: ReturnType<ProducerClient["records"]>,
  sinceMs: number,
): Promise<ReadRecord[]> {
  const seen = client.setsTimestamps ? undefined : await readByConfluent(where, sent.length);
  return sent.map((record, offset) => {
    const timestamp = seen === undefined ? record.timestamp : (seen[offset]?.timestamp ?? -1);
    if (seen !== undefined)
      assert(
        timestamp >= sinceMs - 1000 && timestamp <= Date.now() + 1000,
        `timestamp ${timestamp} of record ${offset}`,
      );
    return { offset, timestamp, key: record.key, value: record.value, headers: record.headers };
  });
}

for (const [index, producer] of producers.entries()) {
  for (const codec of producer.codecs) {
    test(`${producer.name} produces with ${codec}, and all clients consume the records (${brokerUnderTest})`, async (context) => {
      const topic = `matrix-${producer.name.replace(/[^a-zA-Z0-9]/g, "")}-${codec}`;
      await createTopics(setup.bootstrap, [{ name: topic }]);
      const where = { bootstrap: setup.bootstrap, topic, partition: 0, directory: setup.directory };
      const records = producer.records(1000 * index + codecs.indexOf(codec), recordsPerCell);
      const sinceMs = Date.now();
      await producer.produce(where, codec, records);
      const expected = await expectedRecords(producer, where, records, sinceMs);
      count(`${producer.name} produces`, codec, expected.length);
      for (const reader of readers) {
        await context.test(
          `${reader.name} consumes the records that ${producer.name} produced with ${codec}`,
          async () => {
            await reader.check(where, expected);
            count(`${reader.name} reads`, codec, expected.length);
          },
        );
      }
    });
  }
}
