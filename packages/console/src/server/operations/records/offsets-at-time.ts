/**
 * The offset of each partition of a topic at given times: that of the first record with at least that timestamp, or the
 * end if there is none.
 */
import { KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { latestTimestamp, listOffsets } from "../../topic-log/list-offsets.ts";

/** Each time takes the leaders one index lookup for each partition. */
const timesMax = 64;
const responseMsMax = 20_000;

export interface OffsetsAtTime {
  readonly time: number;
  readonly offsets: readonly { readonly partition: number; readonly offset: number }[];
}

export const offsetsAtTime = defineApiOperation({
  access: "read",
  input: Type.Object({
    topic: Type.String(),
    times: Type.Array(Type.Integer({ minimum: 0 }), { maxItems: timesMax }),
  }),
  async handle({ admin, kafka, clock }, { topic, times }): Promise<OffsetsAtTime[]> {
    const [described] = await admin.topics.describe([topic]);
    if (described?.partitions === undefined) throw described?.error;
    const led = described.partitions.filter(({ leader }) => leader >= 0);
    const deadline = new Deadline(clock, responseMsMax);
    const ends = await listOffsets(kafka.cluster, led, { topic, timestamp: latestTimestamp }, deadline);
    // A request may name a partition only once. They share a connection, so each broker handles one at a time.
    const finding = times.map(async (time): Promise<OffsetsAtTime> => {
      const found = await listOffsets(kafka.cluster, led, { topic, timestamp: time }, deadline);
      const offsets = led.flatMap(({ partition }) => {
        const [at, end] = [found.get(partition), ends.get(partition)];
        if (at === undefined || end === undefined || KafkaError.is(at) || KafkaError.is(end)) return [];
        return [{ partition, offset: at.offset < 0 ? end.offset : at.offset }];
      });
      return { time, offsets };
    });
    return Promise.all(finding);
  },
});
