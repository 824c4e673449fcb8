/** The consumer of kafkajs: its methods, and the validation of their arguments. */
import { types } from "node:util";
import type { TopicPartitionOffsetAndMetadata } from "../api/basics.ts";
import type {
  Consumer,
  ConsumerConfig,
  ConsumerSubscribeTopic,
  ConsumerSubscribeTopics,
  TopicSelection,
} from "../api/consumer.ts";
import { KafkaJSNonRetriableError } from "../api/errors.ts";
import type { ConsumerEvents, EventsOfConsumer } from "../api/events.ts";
import {
  checkArgument,
  checkListArgument,
  checkNameArgument,
  parseOffset,
  parsePartitionNumber,
  withoutNaN,
} from "../common/arguments.ts";
import { specialOffsets } from "../common/constants.ts";
import { connectionEventKeys, type InstrumentationEmitter } from "../common/events.ts";
import { parseOffsetsToCommit, type TransactionalCommitListeners } from "../common/offsets.ts";
import { runWithRetries } from "../common/retries.ts";
import { describeGroup } from "../connection/describe-group.ts";
import type { KafkaJSCluster } from "../connection/kafkajs-cluster.ts";
import { requestMetadata } from "../connection/metadata.ts";
import type { ClientSession } from "../connection/session.ts";
import { checkAssigner, PartitionAssigners } from "./assigners.ts";
import { ConsumerRunSupervisor } from "./consumer-run-supervisor.ts";
import { resolveConsumerGroupSettings, resolveConsumerRunSettings } from "./consumer-settings.ts";
import { checkTopicSelections } from "./paused-topics.ts";

const { isRegExp } = types;

export const consumerEventKeys = [
  ...connectionEventKeys,
  ...([
    "GROUP_JOIN",
    "REBALANCING",
    "RECEIVED_UNSUBSCRIBED_TOPICS",
    "HEARTBEAT",
    "COMMIT_OFFSETS",
    "STOP",
    "CRASH",
  ] as const),
  ...(["FETCH_START", "FETCH", "START_BATCH_PROCESS", "END_BATCH_PROCESS"] as const),
];

export interface ConsumerDependencies {
  readonly config: ConsumerConfig;
  readonly session: ClientSession;
  readonly cluster: KafkaJSCluster;
  readonly events: InstrumentationEmitter<EventsOfConsumer>;
  readonly commits: TransactionalCommitListeners;
  readonly restartOnFailure: ((error: Error) => Promise<boolean>) | undefined;
}

/** Tracers replace the methods of the result, and call them without `this`. */
export function createConsumer(parts: ConsumerDependencies): Consumer {
  const { config, session, cluster, events } = parts;
  const group = resolveConsumerGroupSettings(config);
  const logger = session.settings.logger.namespace("Consumer");
  const { partitionAssigners = [PartitionAssigners.roundRobin] } = config;
  checkListArgument(partitionAssigners, "partitionAssigners", { mayBeEmpty: false });
  const assigners = partitionAssigners.map((create) =>
    checkAssigner(create({ groupId: group.group, logger, cluster })),
  );
  /** Whether each subscribed topic is read from its beginning. */
  const topics = new Map<string, boolean>();
  const runs = new ConsumerRunSupervisor({ ...parts, logger, groupId: group.group });
  const setPaused =
    (isPaused: boolean) =>
    (selections: TopicSelection[] = []) => {
      checkTopicSelections(selections);
      runs.required().setPaused(selections, isPaused);
    };
  return {
    async connect() {
      await session.connect();
      events.emit("CONNECT");
    },
    async subscribe(subscription) {
      checkArgument(runs.current === undefined, "a running consumer cannot subscribe; call subscribe before run");
      const given = topicsIn(subscription);
      // Names count at once, because programs call `run` without awaiting this, or after ignoring its error.
      const names = given.some(isRegExp) ? await matchingTopics(given, session) : (given as string[]);
      for (const name of names) topics.set(name, Boolean(subscription.fromBeginning));
      await findTopics(names, session);
    },
    async run(runConfig) {
      if (runs.current !== undefined) return logger.warn("The consumer is already running", { groupId: group.group });
      const run = resolveConsumerRunSettings(runConfig && withoutNaN(runConfig, logger));
      await runs.run({
        ...parts,
        logger,
        group,
        run,
        assigners,
        topics,
        firstPositions: run.autoCommit ? new Map() : undefined,
      });
    },
    stop: () => runs.stop(),
    disconnect: () => runs.disconnect(),
    async commitOffsets(offsets = []) {
      const byTopic = topicOffsetsOf(offsets);
      const running = runs.required();
      await runWithRetries(session.retry, () => running.commit(byTopic)).catch(rejectedCommit);
    },
    seek({ topic, partition, offset }) {
      checkNameArgument(topic, "topic");
      const position = [topic, parsePartitionNumber(partition), parseOffset(offset, specialOffsets.earliest)] as const;
      runs.required().seek(...position);
    },
    pause: setPaused(true),
    resume: setPaused(false),
    paused: () => runs.current?.paused() ?? [],
    describeGroup: () => describeGroup(session, group.group),
    events: events.names as ConsumerEvents,
    on: events.on,
    logger: () => logger,
  };
}

function topicOffsetsOf(offsets: readonly TopicPartitionOffsetAndMetadata[]) {
  const valid = parseOffsetsToCommit(offsets.map((entry) => ({ topic: entry.topic, partitions: [entry] })));
  return Array.from(
    Map.groupBy(valid, ({ topic }) => topic),
    ([topic, ofTopic]) => ({
      topic,
      partitions: ofTopic.map(({ partition, offset, metadata }) => ({
        partition,
        offset: String(offset),
        metadata: metadata || null,
      })),
    }),
  );
}

function rejectedCommit(error: Error): never {
  throw error.name === "KafkaJSProtocolError" ? new KafkaJSNonRetriableError(error, { cause: error }) : error;
}

function topicsIn(subscription: Partial<ConsumerSubscribeTopic & ConsumerSubscribeTopics>): (string | RegExp)[] {
  checkArgument(subscription.topic || subscription.topics, "subscribe requires topics");
  const given = subscription.topics ?? [subscription.topic];
  checkListArgument(given, "topics");
  checkArgument(
    given.every((each) => typeof each === "string" || isRegExp(each)),
    "each topic must be a string or a RegExp",
  );
  return given as (string | RegExp)[];
}

async function matchingTopics(given: readonly (string | RegExp)[], session: ClientSession): Promise<string[]> {
  const existing = (await requestMetadata(session, [])).topics.map(({ name }) => name ?? "");
  return given.flatMap((each) => (typeof each === "string" ? each : existing.filter((name) => name.search(each) >= 0)));
}

/** Rejects if a topic does not exist and is not created. A topic that is being created is reported as missing first. */
async function findTopics(names: readonly string[], session: ClientSession): Promise<void> {
  if (names.length === 0) return;
  const request = () => requestMetadata(session, names, session.mayCreateTopics);
  await (session.mayCreateTopics ? runWithRetries(session.retry, request) : request()).catch((error: Error) => {
    throw (error.cause as Error | undefined)?.name === "KafkaJSProtocolError" ? error.cause : error;
  });
}
