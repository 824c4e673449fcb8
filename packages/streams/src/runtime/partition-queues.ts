/**
 * The unprocessed records of a task, by partition. The record with the lowest timestamp of all partitions comes next,
 * so that streams and tables are joined in the order of time.
 */
import { PriorityQueue } from "@samsa/protocol";
import type { TopicRecord } from "../records/topic-record.ts";

/** Processed records are removed from a queue together, at the latest when there are this many. */
const doneMax = 1024;

interface Queue {
  readonly records: TopicRecord[];
  /** The index of the next record. Those before it are processed. */
  next: number;
}

export class TaskInputQueues {
  readonly #queues = new Map<string, Queue>();
  /** The queues that are not empty. */
  readonly #waiting = new PriorityQueue<Queue>((one, other) => timeOf(one) < timeOf(other));

  add(record: TopicRecord): void {
    let queue = this.#queues.get(record.topic);
    if (queue === undefined) {
      queue = { records: [], next: 0 };
      this.#queues.set(record.topic, queue);
    }
    queue.records.push(record);
    if (queue.records.length === 1) this.#waiting.add(queue);
  }

  sizeOf(topic: string): number {
    const queue = this.#queues.get(topic);
    return queue === undefined ? 0 : queue.records.length - queue.next;
  }

  get size(): number {
    let size = 0;
    for (const { records, next } of this.#queues.values()) size += records.length - next;
    return size;
  }

  get first(): TopicRecord | undefined {
    const queue = this.#waiting.first;
    return queue?.records[queue.next];
  }

  take(): TopicRecord | undefined {
    const queue = this.#waiting.takeFirst();
    const record = queue?.records[queue.next];
    if (queue === undefined || record === undefined) return undefined;
    queue.next++;
    if (queue.next === queue.records.length || queue.next === doneMax) {
      queue.records.splice(0, queue.next);
      queue.next = 0;
    }
    if (queue.records.length > 0) this.#waiting.add(queue);
    return record;
  }
}

function timeOf({ records, next }: Queue): number {
  return (records[next] as TopicRecord).timestamp;
}
