/**
 * Finds what interrupted backups have copied. They have no manifest, so the key of an object says what a manifest
 * would, and names the object before it:
 *
 *     END-OFFSET.NUMBER.BACKUP-ID.FROM-OFFSET.PREVIOUS-CRC.CRC.LAST-BATCH.log
 *
 * The link keeps the objects of two attempts apart if the log was truncated between them.
 */
import type { BackupDataObject, PartitionBackup } from "./manifest.ts";

/** Where an object lies in its partition. */
export interface ObjectLink {
  /** The object before it, or the start offset for the first one. */
  readonly after: BackupDataObject | number;
  readonly lastBatch: string;
}

interface LinkedObject {
  readonly object: BackupDataObject;
  readonly fromOffset: number;
  readonly previousCrc: string;
  readonly lastBatch: string;
}

const noObject = "first";
const keyPattern = /^records\/([\w-]{22}\/\d+)\/(\d{20})\.(\d+)\.[\w-]{22}\.(\d+)\.(\w+)\.(\d+)\.([0-9a-f]+)\.log$/;

export function formatObjectLink({ after, lastBatch }: ObjectLink, crc: number): string {
  return `${typeof after === "number" ? `${after}.${noObject}` : nameOf(after)}.${crc}.${lastBatch}`;
}

function nameOf({ endOffset, crc }: BackupDataObject): string {
  return `${endOffset}.${crc}`;
}

export class InterruptedBackups {
  /** By `TOPIC-ID/PARTITION`. */
  readonly #objects = new Map<string, LinkedObject[]>();

  /** `stored`: the sizes of the location's objects, by key. `number`: that of the next backup. */
  constructor(stored: ReadonlyMap<string, number>, number: number) {
    for (const [key, sizeInBytes] of stored) {
      const [, partition = "", end, ownNumber, from, previousCrc = "", crc, lastBatch = ""] =
        keyPattern.exec(key) ?? [];
      if (Number(ownNumber) !== number) continue;
      const object = { key, sizeInBytes, crc: Number(crc), endOffset: Number(end) };
      const objects = this.#objects.get(partition) ?? [];
      objects.push({ object, fromOffset: Number(from), previousCrc, lastBatch });
      this.#objects.set(partition, objects);
    }
  }

  /** The furthest copy of a partition. It may continue `previous`, which is from the last finished backup. */
  copyOf(topicId: string, partition: number, previous: PartitionBackup | undefined): PartitionBackup | undefined {
    const linked = this.#objects.get(`${topicId}/${partition}`) ?? [];
    const last = linked.toSorted((a, b) => a.object.endOffset - b.object.endOffset).at(-1);
    if (last === undefined) return undefined;
    const end = { endOffset: last.object.endOffset, lastBatch: last.lastBatch };
    const byName = new Map(linked.map((each) => [nameOf(each.object), each]));
    const objects: BackupDataObject[] = [];
    for (let each = last; ;) {
      objects.push(each.object);
      if (each.previousCrc === noObject) return { ...end, startOffset: each.fromOffset, objects: objects.reverse() };
      const name = `${each.fromOffset}.${each.previousCrc}`;
      const before = byName.get(name);
      if (before === undefined) {
        const shared = previous?.objects.slice(0, previous.objects.findIndex((one) => nameOf(one) === name) + 1) ?? [];
        if (previous === undefined || shared.length === 0) return undefined;
        return { ...end, startOffset: previous.startOffset, objects: [...shared, ...objects.reverse()] };
      }
      byName.delete(name);
      each = before;
    }
  }
}
