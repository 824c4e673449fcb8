/** The names of a segment's three objects, as Aiven's plug-in for Apache Kafka has them. */

/** A partition of one topic. A topic that is deleted and created again has another id. */
export interface TieredPartition {
  readonly topic: string;
  /** 22 characters. */
  readonly topicId: string;
  readonly partition: number;
}

export interface SegmentObjectKeys {
  /** The segment as it is. */
  readonly log: string;
  /** Its offset index, time index, producer snapshot, epochs and aborted transactions, one after the other. */
  readonly indexes: string;
  /** Where each index lies, and the sizes of the chunks. Written last, so a segment with it is complete. */
  readonly manifest: string;
}

const offsetDigits = 20;

export function segmentObjectKeys(
  prefix: string,
  { topic, topicId, partition }: TieredPartition,
  segment: { readonly id: string; readonly startOffset: number },
): SegmentObjectKeys {
  const offset = String(segment.startOffset).padStart(offsetDigits, "0");
  const name = `${prefix}${topic}-${topicId}/${partition}/${offset}-${segment.id}`;
  return { log: `${name}.log`, indexes: `${name}.indexes`, manifest: `${name}.rsm-manifest` };
}
