/**
 * The system that the connectors copy from and to, in memory. It outlives all workers. The source has several parts, which
 * count upwards, and which its tasks share. The sink stores the offsets together with the records.
 */
import assert from "node:assert";
import { type SinkConnector, type SourceConnector, sink, source } from "@samsa/connect/connector";

const pauseMs = 1000;

export const parts: readonly string[] = ["a", "b", "c", "d", "e"];

export class OutsideSystem {
  /** The source is at its end: nothing is counted any more. */
  isOver = false;
  /** How far each part is copied to Kafka. */
  readonly read = new Map<string, number>();
  /** A task has started before a position that was confirmed. A database would have deleted those changes. */
  hasLostConfirmed = false;
  /** What the sink has stored, in order, by part. */
  readonly written = new Map<string, number[]>();
  readonly #offsets = new Map<string, number>();

  get source(): SourceConnector {
    return source({
      config: { topic: "string" },
      tasks: (_, tasksMax) =>
        Array.from({ length: Math.min(tasksMax, parts.length) }, (_, task) => ({
          parts: parts.filter((_, index) => index % tasksMax === task).join(),
        })),
      read: (context) => this.#count(context),
    });
  }

  async *#count({ task, offsetOf, onCommitted, sleep, signal }: Parameters<SourceConnector["read"]>[0]) {
    const own = (task.parts ?? "").split(",").map((part) => ({ part }));
    const counts = new Map(own.map((partition) => [partition, Number(offsetOf(partition)?.count ?? 0)]));
    for (const [{ part }, count] of counts) this.hasLostConfirmed ||= count < (this.read.get(part) ?? 0);
    onCommitted(({ count }, { part }) => {
      this.read.set(String(part), Math.max(Number(count), this.read.get(String(part)) ?? 0));
    });
    while (!signal.aborted) {
      await sleep(pauseMs);
      if (this.isOver) continue;
      for (const [partition, count] of counts) {
        const records = [{ key: { value: partition.part }, value: { value: `${partition.part} ${count}` } }];
        yield { records, partition, offset: { count: count + 1 } };
        counts.set(partition, count + 1);
      }
    }
  }

  get sink(): SinkConnector {
    return sink({
      config: {},
      open: () => ({
        offsets: async (partitions) =>
          partitions.flatMap(({ topic, partition }) => {
            const offset = this.#offsets.get(`${topic}-${partition}`);
            return offset === undefined ? [] : [{ topic, partition, offset }];
          }),
        write: (records) => {
          for (const { originalTopic, partition, offset, value } of records) {
            const key = `${originalTopic}-${partition}`;
            // A worker that was frozen may write again what another one has written since.
            if (offset < (this.#offsets.get(key) ?? 0)) continue;
            this.#offsets.set(key, offset + 1);
            const [part = "", count] = String(value.value).split(" ");
            this.written.set(part, [...(this.written.get(part) ?? []), Number(count)]);
          }
        },
      }),
    });
  }

  /** Fails unless each record has arrived once, in order. */
  check(): void {
    assert.equal(this.written.size, parts.length, "every part is copied");
    for (const [part, counts] of this.written) {
      const wrong = counts.findIndex((count, index) => count !== index);
      assert.equal(wrong, -1, `part ${part}: ${counts[wrong]} stands where ${wrong} belongs`);
    }
  }
}
