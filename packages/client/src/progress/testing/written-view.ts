/** For tests: writes the rows and the progress of a view with two partitions, as its task does. */
import { Deadline } from "../../cluster/deadline.ts";
import type { Kafka } from "../../kafka.ts";
import { fetchHighWatermarks } from "../topic-ends.ts";
import { encodeViewProgress, progressTopicSuffix } from "../view-progress.ts";

type Row = readonly [partition: number, key: string, value: string | null];

export interface WrittenView {
  readonly progressTopic: string;
  /** Commits the rows with this progress record. */
  commit(progress: "step" | "pending" | "none", rows: readonly Row[]): Promise<void>;
}

export async function createWrittenView(kafka: Kafka, topic: string): Promise<WrittenView> {
  const { cluster } = kafka;
  const progressTopic = `_samsa-sql-test${progressTopicSuffix(topic)}`;
  const configs = { "cleanup.policy": "compact" };
  await kafka.admin().topics.create([
    { name: topic, partitions: 2, configs },
    { name: progressTopic, partitions: 1, configs },
  ]);
  const topicId = (await kafka.admin().topics.describe([topic]))[0]?.id ?? "";
  const producer = kafka.producer({ transactionalId: topicId });
  const fixed = { topicId, epoch: 0, completeMs: 0, sources: new Map(), views: new Map() };
  let step = 0;
  const commit: WrittenView["commit"] = (progress, rows) =>
    producer.transaction(async (transaction) => {
      await Promise.all(rows.map(([partition, key, value]) => transaction.send(topic, { partition, key, value })));
      if (progress === "none") return;
      const ends =
        (await fetchHighWatermarks(cluster, [topic], new Deadline(cluster.world.clock, 30_000))).get(topic) ?? [];
      const value = progress === "step" ? encodeViewProgress({ ...fixed, step: ++step, ends }) : String(step + 1);
      await transaction.send(progressTopic, { key: progress, value });
    });
  return { progressTopic, commit };
}
