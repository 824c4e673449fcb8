/**
 * Copies another Kafka cluster: MirrorMaker 2's three connectors, and `mirror`, which copies topics and groups together
 * under their own names.
 */
import {
  type SettingDefinition,
  type SettingDefinitions,
  type SourceBatch,
  type SourceConnector,
  type SourceContext,
  source,
} from "../../connector/index.ts";
import type { InternalSourceContext } from "../../connector/internal-source-context.ts";
import { AsyncIteratorMerger } from "../async-iterator-merger.ts";
import { splitIntoTasks } from "../task-split.ts";
import { GroupMirror } from "./groups/group-mirror.ts";
import { createInternalTopic } from "./internal-topics.ts";
import { encodeHeartbeat } from "./mirror-records.ts";
import { heartbeatsTopic } from "./replication-policy.ts";
import {
  createNameFilter,
  groupMirrorSettings,
  mirrorHeartbeatSettings,
  mirrorSettingRules,
  mirrorStartsAtEnd,
  replicationFlowSettings,
  type TopicMirrorSettings,
  topicMirrorSettings,
} from "./settings.ts";
import { connectToSourceCluster, validateSourceCluster } from "./source-cluster.ts";
import { TopicMirror } from "./topic-mirror.ts";

const copiesBytes = true;

/** A mirror that starts at the end would miss records if it were RUNNING before it has stored that end. */
function deferStart(context: InternalSourceContext & { readonly config: TopicMirrorSettings }): () => void {
  return (mirrorStartsAtEnd(context.config) ? context.deferStart?.() : undefined) ?? (() => {});
}

const topicConfig = { ...replicationFlowSettings, ...topicMirrorSettings } as const;
export const mirrorSourceConnector: SourceConnector = source({
  config: topicConfig,
  rules: mirrorSettingRules(topicConfig),
  copiesBytes,
  doc: "Copies the topics of another Kafka cluster, as MirrorMaker 2 does.",
  check: (context) => (context.config.enabled ? validateSourceCluster(context) : []),
  tasks: (_, tasksMax) => splitIntoTasks(tasksMax),
  read: (context) => copyTopics(context, deferStart(context)),
});

async function* copyTopics(
  context: SourceContext<typeof topicConfig>,
  started: () => void,
): AsyncGenerator<SourceBatch, void, undefined> {
  if (!context.config.enabled) return started();
  await using other = await connectToSourceCluster(context);
  yield* new TopicMirror(context, other).run(started);
}

const groupConfig = { ...replicationFlowSettings, ...groupMirrorSettings } as const;
export const mirrorCheckpointConnector: SourceConnector = source({
  config: groupConfig,
  rules: mirrorSettingRules(groupConfig),
  copiesBytes,
  doc: "Translates the offsets of another cluster's groups, for topics that MirrorSourceConnector copies.",
  check: (context) => (context.config.enabled ? validateSourceCluster(context) : []),
  tasks: (_, tasksMax) => splitIntoTasks(tasksMax),
  async *read(context) {
    const { config } = context;
    if (!config.enabled || !config["emit.checkpoints.enabled"]) return;
    await using other = await connectToSourceCluster(context);
    yield* new GroupMirror(context, other).run();
  },
});

const { "source.cluster.alias": sourceAlias, "target.cluster.alias": targetAlias, enabled } = replicationFlowSettings;
const heartbeatConfig = {
  "source.cluster.alias": sourceAlias,
  "target.cluster.alias": targetAlias,
  enabled,
  ...mirrorHeartbeatSettings,
} as const;
export const mirrorHeartbeatConnector: SourceConnector = source({
  config: heartbeatConfig,
  rules: mirrorSettingRules(heartbeatConfig),
  copiesBytes,
  doc: "Writes heartbeats, by which others see that MirrorMaker 2 works.",
  async *read({ config, kafka, logger, clock, signal, sleep }) {
    if (!config["emit.heartbeats.enabled"]) return;
    await createInternalTopic(kafka, logger, heartbeatsTopic, config["heartbeats.topic.replication.factor"]);
    const [from, to] = [config["source.cluster.alias"], config["target.cluster.alias"]];
    while (!signal.aborted) {
      await sleep(Math.max(config["emit.heartbeats.interval.seconds"] * 1000, 100));
      const timestampMs = clock.nowMs();
      const { key, value } = encodeHeartbeat({ source: from, target: to, timestampMs });
      yield {
        records: [{ topic: heartbeatsTopic, partition: 0, key: { value: key }, value: { value }, timestampMs }],
        partition: { sourceClusterAlias: from, targetClusterAlias: to },
        offset: { offset: 0 },
      };
    }
  },
});

/** Someone who moves to another cluster wants to see new topics and offsets soon, and the same names. */
const defaults: Readonly<Record<string, SettingDefinition["default"]>> = {
  "replication.policy.class": "IdentityReplicationPolicy",
  "replication.factor": -1,
  "heartbeats.replication.enabled": false,
  // The other cluster is only read.
  "offset-syncs.topic.location": "target",
  "refresh.topics.interval.seconds": 10,
  "sync.topic.configs.interval.seconds": 60,
  "sync.topic.acls.interval.seconds": 60,
  "refresh.groups.interval.seconds": 10,
  "emit.checkpoints.interval.seconds": 5,
  "sync.group.offsets.enabled": true,
  "sync.group.offsets.interval.seconds": 5,
};
const bothConfig = { ...topicConfig, ...groupMirrorSettings } as const;
type BothConfig = typeof bothConfig;
const mirrorConfig = Object.fromEntries(
  Object.entries<SettingDefinition>(bothConfig as never).map(([name, definition]) => {
    // The connector's name is the alias.
    if (name === "source.cluster.alias") return [name, { ...definition, optional: true }];
    return [name, Object.hasOwn(defaults, name) ? { ...definition, default: defaults[name] } : definition];
  }),
) as unknown as BothConfig;

export const mirrorConnector: SourceConnector = source({
  config: mirrorConfig as SettingDefinitions,
  rules: mirrorSettingRules(mirrorConfig),
  copiesBytes,
  doc: "Copies the topics and groups of another Kafka cluster under the same names.",
  check: (context) => validateSourceCluster(context as unknown as SourceContext<BothConfig>),
  tasks: (_, tasksMax) => splitIntoTasks(tasksMax),
  read(given) {
    const context = given as unknown as SourceContext<BothConfig>;
    return copyCluster(context, deferStart(context));
  },
});

async function* copyCluster(
  context: SourceContext<BothConfig>,
  started: () => void,
): AsyncGenerator<SourceBatch, void, undefined> {
  const alias = context.config["source.cluster.alias"] ?? context.name;
  // If one of the two fails, the other one ends, too.
  const ending = new AbortController();
  const signal = AbortSignal.any([context.signal, ending.signal]);
  const ended = new Promise<never>((_, reject) => {
    signal.addEventListener("abort", () => reject(signal.reason), { once: true });
  });
  ended.catch(() => {});
  const sleep = (delayMs: number): Promise<void> => Promise.race([context.sleep(delayMs), ended]);
  const both = { ...context, signal, sleep, config: { ...context.config, "source.cluster.alias": alias } };
  await using other = await connectToSourceCluster(both);
  const move = {
    isGroupSelected: createNameFilter(context.config.groups, context.config["groups.exclude"]),
    copiesHeartbeats: context.config["heartbeats.replication.enabled"],
    emitsOffsetSyncs: context.config["emit.offset-syncs.enabled"],
    startsAtEnd: mirrorStartsAtEnd(context.config),
    groupProblems: () => groups.problems,
  };
  const groups = new GroupMirror(both, other, move);
  const merged = new AsyncIteratorMerger<SourceBatch>();
  merged.add(new TopicMirror(both, other, move).run(started));
  merged.add(groups.run());
  try {
    while (!signal.aborted) yield await merged.next();
  } finally {
    ending.abort();
    await merged.ended();
  }
}
