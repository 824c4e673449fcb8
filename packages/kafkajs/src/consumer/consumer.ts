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
import { check, checkList, checkName, offsetNumber, partitionNumber } from "../common/arguments.ts";
import { specialOffset } from "../common/constants.ts";
import { connectionEventKeys, type Emitter } from "../common/events.ts";
import { offsetsToCommit, type TransactionalCommits } from "../common/offsets.ts";
import { retrying } from "../common/retries.ts";
import type { ClusterView } from "../connection/cluster-view.ts";
import { describeGroup } from "../connection/describe-group.ts";
import { requestMetadata } from "../connection/metadata.ts";
import type { Session } from "../connection/session.ts";
import { checkAssigner, PartitionAssigners } from "./assigners.ts";
import { groupSettings, runSettings } from "./consumer-settings.ts";
import { checkSelections } from "./paused-topics.ts";
import { Runs } from "./runs.ts";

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

export interface ConsumerParts {
  readonly config: ConsumerConfig;
  readonly session: Session;
  readonly cluster: ClusterView;
  readonly events: Emitter<EventsOfConsumer>;
  readonly commits: TransactionalCommits;
  readonly restartOnFailure: ((error: Error) => Promise<boolean>) | undefined;
}

/** Tracers replace the methods of the result, and call them without `this`. */
export function createConsumer(parts: ConsumerParts): Consumer {
  const { config, session, cluster, events } = parts;
  const group = groupSettings(config);
  const logger = session.settings.logger.namespace("Consumer");
  const { partitionAssigners = [PartitionAssigners.roundRobin] } = config;
  checkList(partitionAssigners, "partitionAssigners", { mayBeEmpty: false });
  const assigners = partitionAssigners.map((create) =>
    checkAssigner(create({ groupId: group.group, logger, cluster })),
  );
  /** Whether each subscribed topic is read from its beginning. */
  const topics = new Map<string, boolean>();
  const runs = new Runs({ ...parts, logger, groupId: group.group });
  const setPaused =
    (isPaused: boolean) =>
    (selections: TopicSelection[] = []) => {
      checkSelections(selections);
      runs.required().setPaused(selections, isPaused);
    };
  return {
    async connect() {
      await session.connect();
      events.emit("CONNECT");
    },
    async subscribe(subscription) {
      check(runs.current === undefined, "a running consumer cannot subscribe");
      const given = topicsIn(subscription);
      // Names count at once, because programs call `run` without awaiting this, or after ignoring its error.
      const names = given.some(isRegExp) ? await matchingTopics(given, session) : (given as string[]);
      for (const name of names) topics.set(name, Boolean(subscription.fromBeginning));
      await findTopics(names, session);
    },
    async run(runConfig) {
      if (runs.current !== undefined) return logger.warn("The consumer is already running", { groupId: group.group });
      const run = runSettings(runConfig);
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
      await retrying(session.retry, () => running.commit(byTopic)).catch(rejectedCommit);
    },
    seek({ topic, partition, offset }) {
      checkName(topic, "topic");
      const position = [topic, partitionNumber(partition), offsetNumber(offset, specialOffset.earliest)] as const;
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
  const valid = offsetsToCommit(offsets.map((entry) => ({ topic: entry.topic, partitions: [entry] })));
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
  check(subscription.topic || subscription.topics, "subscribe requires topics");
  const given = subscription.topics ?? [subscription.topic];
  checkList(given, "topics");
  check(
    given.every((each) => typeof each === "string" || isRegExp(each)),
    "each topic must be a string or a RegExp",
  );
  return given as (string | RegExp)[];
}

async function matchingTopics(given: readonly (string | RegExp)[], session: Session): Promise<string[]> {
  const existing = (await requestMetadata(session, [])).topics.map(({ name }) => name ?? "");
  return given.flatMap((each) => (typeof each === "string" ? each : existing.filter((name) => name.search(each) >= 0)));
}

/** Rejects if a topic does not exist and is not created. A topic that is being created is reported as missing first. */
async function findTopics(names: readonly string[], session: Session): Promise<void> {
  if (names.length === 0) return;
  const request = () => requestMetadata(session, names, session.mayCreateTopics);
  await (session.mayCreateTopics ? retrying(session.retry, request) : request()).catch((error: Error) => {
    throw (error.cause as Error | undefined)?.name === "KafkaJSProtocolError" ? error.cause : error;
  });
}
