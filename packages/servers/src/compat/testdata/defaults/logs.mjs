// Writes topics, settings and logs with several segments. It uses kafkajs, because 0.1 has no client.
import kafkajs from "kafkajs";

const kafka = new kafkajs.Kafka({ brokers: [process.env.BROKERS], logLevel: kafkajs.logLevel.NOTHING });
const admin = kafka.admin();
const producer = kafka.producer({ idempotent: true, createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
await Promise.all([admin.connect(), producer.connect()]);

const dayMs = 86_400_000;
const entries = (configs) => Object.entries(configs).map(([name, value]) => ({ name, value }));
await admin.createTopics({
  topics: [
    { topic: "events", numPartitions: 1, configEntries: entries({ "retention.ms": "-1", "segment.ms": `${dayMs}` }) },
    { topic: "settings", numPartitions: 1, configEntries: entries({ "cleanup.policy": "compact" }) },
    { topic: "obsolete", numPartitions: 1 },
  ],
});
await admin.createPartitions({ topicPartitions: [{ topic: "events", count: 2 }] });
await admin.deleteTopics({ topics: ["obsolete"] });

// A record that is more than a day later than the first one of its segment begins the next segment.
for (let day = 0; day < 6; day++) {
  const timestamp = `${Date.UTC(2024, 2, 1 + day)}`;
  await producer.send({
    topic: "events",
    compression: day % 2 === 0 ? kafkajs.CompressionTypes.None : kafkajs.CompressionTypes.GZIP,
    messages: [{ partition: 0, key: `key ${day}`, value: `event ${day}`, headers: { day: `${day}` }, timestamp }],
  });
}
await admin.deleteTopicRecords({ topic: "events", partitions: [{ partition: 0, offset: "1" }] });
const messages = [
  { key: "colour", value: "red" },
  { key: "size", value: "large" },
  { key: "colour", value: null },
];
await producer.send({ topic: "settings", messages });
await Promise.all([admin.disconnect(), producer.disconnect()]);
