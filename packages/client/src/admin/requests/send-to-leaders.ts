/**
 * Sends requests that only the leader of a partition can handle. Each leader gets its own partitions, and all
 * leaders at once.
 */
import { Backoff } from "@samsa/env";
import type { TopicInfo } from "../../cluster/cluster-metadata.ts";
import type { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import { formatTopicPartition, type TopicPartition } from "../../offsets/topic-partition.ts";
import { BrokerTimeoutError } from "./broker-timeouts.ts";
import type { AdminRequestSender, Outcome } from "./requests.ts";
import { fetchTopicsByName } from "./topics-by-name.ts";

const retryBackoffMs = { min: 100, max: 1000 };

/**
 * Sends to one leader and returns an outcome for each partition. A partition that is missing in the response gets an error.
 */
type SendToLeader<Item, Result> = (
  leader: number,
  items: readonly Item[],
) => Promise<readonly Outcome<TopicPartition, Result>[]>;

/**
 * Returns the results in the order of the items. Temporary errors are retried until the call or the time for the leader
 * runs out. `nameOf` identifies the items.
 */
export async function sendToLeaders<Item extends TopicPartition, Result extends object>(
  requests: AdminRequestSender,
  items: readonly Item[],
  deadline: Deadline,
  send: SendToLeader<Item, Result>,
  nameOf: (item: TopicPartition) => string = formatTopicPartition,
): Promise<Outcome<Item, Result>[]> {
  const outcomes = new Map<string, Outcome<TopicPartition, Result>>();
  const backoff = new Backoff(requests.cluster.world, retryBackoffMs);
  const brokerTimeouts = requests.brokerTimeouts.toRepeat(deadline);
  let open = items;
  for (;;) {
    deadline.check();
    const { results, notReached } = await sendOnce(requests, open, deadline, send);
    for (const outcome of [...results, ...notReached]) outcomes.set(nameOf(outcome), outcome);
    const retriable = results.filter(({ error }) => error?.retriable === true);
    const isOpen = new Set(retriable.map(nameOf));
    open = open.filter((item) => isOpen.has(nameOf(item)));
    if (open.length === 0 || brokerTimeouts.isOver) break;
    backoff.failed();
    await deadline.sleep(backoff.leftMs);
    // Another round would time out in its Metadata request, which is not the cause.
    if (deadline.isOver) throw deadline.error("the request to a partition's leader", retriable[0]?.error);
  }
  return items.map((item) => {
    const outcome = outcomes.get(nameOf(item)) ?? { error: leftOut(item) };
    return { ...item, ...outcome } as Outcome<Item, Result>;
  });
}

interface Round<Result> {
  readonly results: readonly Outcome<TopicPartition, Result>[];
  /** Partitions whose leader has used up its time. They are not retried. */
  readonly notReached: readonly Outcome<TopicPartition, Result>[];
}

async function sendOnce<Item extends TopicPartition, Result extends object>(
  requests: AdminRequestSender,
  items: readonly Item[],
  deadline: Deadline,
  send: SendToLeader<Item, Result>,
): Promise<Round<Result>> {
  const topics = await fetchTopicsByName(requests, [...new Set(items.map(({ topic }) => topic))], deadline);
  const results: Outcome<TopicPartition, Result>[] = [];
  const notReached: Outcome<TopicPartition, Result>[] = [];
  const led = new Map<number, Item[]>();
  for (const item of items) {
    const leader = leaderOf(item, topics.get(item.topic));
    if (KafkaError.is(leader)) results.push({ ...item, error: leader });
    else if (led.get(leader)?.push(item) === undefined) led.set(leader, [item]);
  }
  const pending = Array.from(led, async ([leader, ofLeader]) => {
    const withError = (error: KafkaError) => ofLeader.map((item) => ({ ...item, error }));
    try {
      results.push(...(await send(leader, ofLeader)));
    } catch (error) {
      if (error instanceof BrokerTimeoutError) notReached.push(...withError(error.error));
      else if (KafkaError.is(error)) results.push(...withError(error));
      else throw error;
    }
  });
  await Promise.all(pending);
  return { results, notReached };
}

function leftOut(item: TopicPartition): KafkaError {
  return new KafkaError("UNKNOWN_SERVER_ERROR", `the leader's response does not contain ${formatTopicPartition(item)}`);
}

function leaderOf({ topic, partition }: TopicPartition, info: TopicInfo | KafkaError | undefined): number | KafkaError {
  if (info === undefined || KafkaError.is(info))
    return info ?? new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", `topic ${topic} does not exist`, { retriable: false });
  const leader = info.partitions.find((each) => each.partition === partition)?.leader;
  if (leader === undefined)
    return new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", `topic ${topic} has no partition ${partition}`, {
      retriable: false,
    });
  return leader < 0 ? new KafkaError("LEADER_NOT_AVAILABLE", `${topic}-${partition} has no leader`) : leader;
}
