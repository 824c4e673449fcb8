/** Starts an instance of an application. */

import { Kafka, KafkaError } from "@samsa/client";
import {
  checkCall,
  Deadline,
  explainMissingTopic,
  loggerFromOptions,
  missingTopicLogAfterMs,
  pickKafkaOptions,
  prepareDeadLetterTopic,
  type TopicInfo,
} from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { scaledBudget } from "@samsa/env";
import type { Builder } from "../dsl/builder.ts";
import { checkDeciders } from "../event-sourcing/start-checks.ts";
import { functions } from "../generated/calls.ts";
import { checkCoPartitioning } from "../graph/co-partitioning.ts";
import { findMissingTopics } from "../graph/missing-topics.ts";
import { checkStoresNotRenumbered } from "../graph/renumbered-stores.ts";
import { splitIntoSubTopologies } from "../graph/sub-topologies.ts";
import type { Topology } from "../graph/topology.ts";
import { updateGroupTopology } from "../group/changed-topology.ts";
import { removeDeadInstances } from "../group/dead-instances.ts";
import { topologyForHeartbeat } from "../group/heartbeat-topology.ts";
import { lockInstance } from "../group/instance-locks.ts";
import { openDiskStorage } from "../state/disk-storage.ts";
import { createMemoryStorage } from "../stores/memory/memory-storage.ts";
import type { StateStorage } from "../stores/task-state.ts";
import { Application } from "./application.ts";
import { withLateRecordsTopic } from "./late-records-topic.ts";
import {
  type InternalRunOptions,
  type RunOptions,
  type RunSettings,
  type RunWithClientOptions,
  resolveRunSettings,
} from "./options.ts";
import { loadProcessId, newProcessId } from "./process-id.ts";
import { checkTableTopics } from "./start-checks/expiring-tables.ts";
import { checkOffsetsOfState } from "./start-checks/lost-offsets.ts";
import { checkTransactions } from "./start-checks/transactions.ts";

/** A process can have dozens of views. They only append rows, so a later merge would save few writes. */
const wholeTaskChangedBytesMax = 16 * 1024 * 1024;

const lookAgainMs = 500;

/**
 * Starts an instance of the builder's application, which processes records until it is closed. Resolves when the topics
 * that the application reads exist and it has started to join its group. `running()` waits until its tasks run. Rejects
 * if a topic is missing, if joined topics have different numbers of partitions, or if the user may not use transactions.
 * @example
 * const application = await run(builder, { applicationId: "shop", kafka });
 * await application.running();
 */
export async function run(builder: Builder, options: RunOptions | RunWithClientOptions): Promise<Application> {
  const { kafka, ...own }: Partial<RunOptions & RunWithClientOptions> = options ?? {};
  checkCall(functions.run, [builder, options]);
  if (kafka !== undefined && own.brokers !== undefined)
    throw new KafkaError(
      "BAD_OPTION",
      "run: options.kafka and options.brokers exclude each other. Remove one of them.",
    );
  if (kafka) return runWithClient(builder, kafka, own);
  return runWithStateStorage(builder, options as RunOptions);
}

/** The application has its own connections, because it closes them to end its requests. */
async function runWithClient(builder: Builder, kafka: Kafka, own: Partial<RunOptions>): Promise<Application> {
  const closing = new AbortController();
  const { options, remove } = kafka.addApplication({
    async close(limits) {
      closing.abort();
      const application = await starting.catch(() => undefined);
      await application?.finishAndClose(limits);
    },
  });
  const given = Object.fromEntries(Object.entries(own).filter(([, value]) => value !== undefined));
  const signal = own.signal ? AbortSignal.any([own.signal, closing.signal]) : closing.signal;
  const starting = runWithStateStorage(builder, { ...options, ...given, signal } as RunOptions);
  // A handler on `ended` would hide a failure that nobody awaits.
  const untilEnded = async (application: Application): Promise<void> => {
    for await (const _ of application.states());
  };
  starting.then(untilEnded).then(remove, remove);
  return starting;
}

/** `kept` stores the state instead of the options' directory. */
export async function runWithStateStorage(
  builder: Builder,
  options: InternalRunOptions,
  kept?: StateStorage,
): Promise<Application> {
  const settings = resolveRunSettings(options);
  const built = builder.topology;
  const [decider] = built.deciders;
  // Without exactly-once, a crash could lose the events of a command that the store already has as decided.
  const isExactlyOnce = settings.guarantee === "exactly-once";
  if (decider !== undefined && !isExactlyOnce)
    throw new KafkaError(
      "BAD_OPTION",
      `the step ${decider.name} processes commands, so it cannot run with { guarantee: "at-least-once" }`,
    );
  const { applicationId, stateDirectory, startTimeoutMs, onBadRecord, signal } = settings;
  const logger = loggerFromOptions(settings);
  const kafka = new Kafka({ clientId: applicationId, ...pickKafkaOptions(settings) });
  const directory = `${stateDirectory}/${applicationId}`;
  try {
    const { world } = kafka.cluster;
    const deadline = new Deadline(world.clock, startTimeoutMs, signal);
    deadline.check();
    await kafka
      .admin()
      .cluster.requireCapability("streams groups", `the application ${applicationId}`, deadline.remaining);
    await createTopics(kafka, built, deadline);
    const topics = await checkTopics(kafka, built, settings, deadline, logger);
    const topology = await withLateRecordsTopic(built, { kafka, applicationId, logger, deadline });
    if (kept === undefined)
      await removeDeadInstances(kafka, { applicationId, stateDirectory, isExactlyOnce, logger, deadline });
    const starting = { kafka, topology, applicationId, topics, logger, deadline };
    await checkDeciders(starting);
    if (settings.checksStart) {
      await checkOffsetsOfState(starting);
      await checkTableTopics(starting);
    }
    const graph = topologyForHeartbeat(topology, applicationId);
    await updateGroupTopology(kafka, applicationId, graph, {
      topology,
      logger,
      deadline,
      movedStores: settings.movedStores,
    });
    if (typeof onBadRecord === "object") await prepareDeadLetterTopic(kafka, onBadRecord.deadLetterTopic, logger);
    const hasDirectory = kept === undefined && hasDiskStores(topology);
    const processId = hasDirectory
      ? await loadProcessId(directory, world, settings)
      : newProcessId(world.random, settings);
    const storesWithoutChangelog = (task: string): string[] => storesWithoutChangelogOf(topology, task);
    const storage = hasDirectory
      ? await openDiskStorage({
          ...world,
          logger,
          directory,
          storesWithoutChangelog,
          ...(options.openWholeTask && {
            isUncached: true,
            changedBytesMax: scaledBudget(world, wholeTaskChangedBytesMax),
          }),
        })
      : (kept ?? createMemoryStorage());
    const lock = kept === undefined ? await lockInstance(world.files, settings, processId) : undefined;
    const application = new Application({ kafka, logger, topology, graph, settings, storage, processId, lock });
    try {
      // The instance holds the lock of its id now, so no running one is fenced.
      if (isExactlyOnce && settings.checksStart) await checkTransactions(kafka, settings, processId, deadline);
      await application.start();
    } catch (error) {
      // Closing may fail because of the first error, which is more informative.
      await application.close().catch(() => {});
      throw error;
    }
    return application;
  } catch (error) {
    await kafka.close().catch(() => {});
    throw error;
  }
}

async function createTopics(kafka: Kafka, { topicsToCreate }: Topology, deadline: Deadline): Promise<void> {
  if (topicsToCreate.length === 0) return;
  for (const { error } of await kafka
    .admin()
    .topics.tryCreate(topicsToCreate, { ...deadline.remaining, waitForQuota: "within-timeout" }))
    if (error !== undefined && error.code !== "TOPIC_ALREADY_EXISTS") throw error;
}

function hasDiskStores({ stores }: Topology): boolean {
  return [...stores.values()].some(({ kind }) => kind !== "memory");
}

/** Lists all topics, because brokers create missing topics that a request names. */
async function checkTopics(
  kafka: Kafka,
  topology: Topology,
  { applicationId, movedStores }: RunSettings,
  deadline: Deadline,
  logger: Logger,
): Promise<ReadonlyMap<string, TopicInfo>> {
  const { clock } = kafka.cluster.world;
  let refused: readonly string[] | undefined;
  let logAtMs = clock.monotonicMs() + missingTopicLogAfterMs;
  for (;;) {
    const { topics } = await kafka.cluster.allTopics(deadline);
    const missing = findMissingTopics(topology, (topic) => topics.has(topic));
    if (missing.length === 0) {
      if (movedStores === "refuse") checkStoresNotRenumbered(topology, applicationId, new Set(topics.keys()));
      checkCoPartitioning(topology, (topic) => topics.get(topic)?.partitions.length ?? 0);
      return topics;
    }
    if (refused === undefined) {
      const described = await kafka
        .admin()
        .topics.describe(missing, deadline.remaining)
        .catch(() => []);
      refused = described.filter(({ error }) => error?.code === "TOPIC_AUTHORIZATION_FAILED").map(({ name }) => name);
      for (const topic of refused)
        logger.warn(`The application waits for a permission. The user needs READ on the topic ${topic}`);
    }
    const hidden = refused.filter((topic) => missing.includes(topic));
    if (clock.monotonicMs() >= logAtMs) {
      logAtMs = Number.POSITIVE_INFINITY;
      for (const topic of missing.filter((each) => !hidden.includes(each)))
        logger.warn(`The application waits for a topic. ${explainMissingTopic(topic)}`);
    }
    const hint = hidden.length === 0 ? "" : `. The user needs READ on ${hidden.join(", ")}`;
    const are = missing.length === 1 ? "a topic that is" : "topics that are";
    if (deadline.leftMs <= lookAgainMs)
      throw new KafkaError(
        "UNKNOWN_TOPIC_OR_PARTITION",
        `the application reads ${are} missing${hint && " or hidden"}: ${missing.join(", ")}${hint}`,
      );
    await deadline.sleep(lookAgainMs);
  }
}

/** The name of a task begins with the number of its sub-topology. */
function storesWithoutChangelogOf({ steps, stores }: Topology, task: string): string[] {
  const own = splitIntoSubTopologies(steps)[Number.parseInt(task, 10)] ?? [];
  return own
    .flatMap((step) => (step.kind === "processor" ? step.stores : []))
    .filter((name) => stores.get(name)?.changelog === false);
}
