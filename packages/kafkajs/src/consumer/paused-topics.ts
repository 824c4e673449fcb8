/** The topics and partitions that the program has paused. A pause lasts through rebalances. */
import type { TopicSelection } from "../api/consumer.ts";
import { checkArgument, checkNameArgument, parsePartitionNumber } from "../common/arguments.ts";

interface TopicPause {
  readonly isPaused: boolean;
  /** The partitions for which the opposite is true. */
  readonly exceptions: Set<number>;
}

export function checkTopicSelections(selections: readonly TopicSelection[]): void {
  for (const selection of selections) {
    checkNameArgument(selection?.topic, "topic");
    const { partitions = [] } = selection;
    checkArgument(Array.isArray(partitions), "partitions must be an array");
    for (const partition of partitions) parsePartitionNumber(partition);
  }
}

export class PausedTopics {
  readonly #topics = new Map<string, TopicPause>();

  set(selections: readonly TopicSelection[], isPaused: boolean): void {
    for (const { topic, partitions } of selections) {
      const known = partitions === undefined ? undefined : this.#topics.get(topic);
      const pause = known ?? { isPaused: isPaused && partitions === undefined, exceptions: new Set<number>() };
      this.#topics.set(topic, pause);
      for (const partition of partitions ?? []) {
        if (isPaused === pause.isPaused) pause.exceptions.delete(Number(partition));
        else pause.exceptions.add(Number(partition));
      }
    }
  }

  has(topic: string, partition: number): boolean {
    const pause = this.#topics.get(topic);
    return pause !== undefined && pause.isPaused !== pause.exceptions.has(partition);
  }
}
