/** The timestamps of the oldest and the newest record of a topic, which limit its time axis. */
import { KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { listOffsets, maxTimestamp, type OffsetAndTimestamp } from "../../topic-log/list-offsets.ts";

const responseMsMax = 10_000;

export const topicTimes = defineApiOperation({
  access: "read",
  input: Type.Object({ topic: Type.String() }),
  /** Undefined if no record has a timestamp. */
  async handle({ admin, kafka, clock }, { topic }): Promise<{ oldest: number; newest: number } | undefined> {
    const [described] = await admin.topics.describe([topic]);
    if (described?.partitions === undefined) throw described?.error;
    const led = described.partitions.filter(({ leader }) => leader >= 0);
    const deadline = new Deadline(clock, responseMsMax);
    const [first, last] = await Promise.all([
      listOffsets(kafka.cluster, led, { topic, timestamp: 0 }, deadline),
      listOffsets(kafka.cluster, led, { topic, timestamp: maxTimestamp }, deadline),
    ]);
    const oldest = timesOf(first);
    if (oldest.length === 0) return undefined;
    // Brokers before Kafka 3.0 cannot look up the newest timestamp, so the axis ends now.
    const newest = [...timesOf(last), ...(timesOf(last).length === 0 ? [clock.nowMs()] : [])];
    return { oldest: Math.min(...oldest), newest: Math.max(...newest) };
  },
});

function timesOf(found: ReadonlyMap<number, OffsetAndTimestamp | KafkaError>): number[] {
  return [...found.values()].flatMap((each) => (KafkaError.is(each) || each.timestamp < 0 ? [] : [each.timestamp]));
}
