/** The partitioners of kafkajs: the given partition, else the hash of the key, else the partitions in turn. */
import { randomInt } from "node:crypto";
import { kafkajsLegacyHash } from "@samsa/client/internals";
import { murmur2 } from "@samsa/protocol";
import type { ICustomPartitioner } from "../api/producer.ts";

function partitionerWith(hash: (key: Uint8Array) => number): ICustomPartitioner {
  return () => {
    const turns = new Map<string, number>();
    return ({ topic, partitionMetadata, message: { partition, key } }) => {
      const count = partitionMetadata.length;
      if (partition !== undefined && partition !== null) return partition;
      if (key !== undefined && key !== null)
        return (hash(ArrayBuffer.isView(key) ? key : Buffer.from(String(key))) & 0x7fffffff) % count;
      let turn = turns.get(topic) ?? randomInt(count);
      // Partitions without a leader are skipped, unless none has one.
      for (let tried = 0; tried < count; tried++) {
        turn = (turn + 1) % count;
        if ((partitionMetadata[turn]?.leader ?? -1) >= 0) break;
      }
      turns.set(topic, turn);
      return partitionMetadata[turn]?.partitionId ?? turn;
    };
  };
}

const DefaultPartitioner = partitionerWith(murmur2);

export const Partitioners = {
  DefaultPartitioner,
  LegacyPartitioner: partitionerWith(kafkajsLegacyHash),
  JavaCompatiblePartitioner: DefaultPartitioner,
};
