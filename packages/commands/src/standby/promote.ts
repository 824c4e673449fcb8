/**
 * `samsa standby promote`: opens standby topics for writing, after two last rounds unless the source is lost.
 *
 * Invariant: it can be repeated. A topic gets `promotedMs` last, and is finished only once.
 */
import type { TopicPartition } from "@samsa/client";
import { fetchOnce, formatTopicPartition } from "@samsa/client/internals";
import { readableDuration } from "@samsa/env";
import { completeMsOfAll, remappedProducerIdBase } from "@samsa/metadata/configuration";
import { iterateStoredBatches } from "@samsa/protocol/records";
import { type BackupClient, requireAllSucceeded } from "../backup/backup-client.ts";
import type { TopicMetadata } from "../backup/manifest.ts";
import { restoreMetadataApi, splitIntoChunks } from "../backup/restore-metadata.ts";
import { pausedState } from "../backup/restore-partition.ts";
import { formatTruncatedList } from "../backup/restore-plan.ts";
import { retentionPauseOf, untilAllBrokersHave } from "../backup/restore-topics.ts";
import { renewMarkers } from "../backup/restored-markers.ts";
import { runningConnectorNames } from "../backup/saved-records.ts";
import { StartError } from "../calling/start-error.ts";
import { printDryRun } from "../cluster-command/dry-run.ts";
import { selectRequestedTopics } from "../cluster-command/topic-names.ts";
import { printResult } from "../terminal/output.ts";
import { formatTimestamp } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { writeGroups } from "./copying/copy-groups.ts";
import { pairTopics } from "./copying/copy-topics.ts";
import { lastRounds, refuseOtherSource } from "./last-rounds.ts";
import { type Link, problemOf, type StandbyOptions, storeStates } from "./link.ts";
import { matchesAny, monitoringTopics } from "./selection.ts";
import { endOffsetSums, findRecentProducers, partitionsOf, recentProducersNote } from "./source-producers.ts";
import { compareBrokerSettings, differingSettingsNote } from "./source-settings.ts";

const fetchBytes = 1024 * 1024;

/** Without `link`, the promotion is forced. */
export async function promote(
  terminal: Terminal,
  client: BackupClient,
  link: Link | undefined,
  options: StandbyOptions,
): Promise<void> {
  await link
    ?.check()
    .then(() => refuseOtherSource(link))
    .catch(refuse);
  // The last rounds write to the standby.
  const last = link && !options.dryRun ? await lastRounds(terminal, link).catch(refuse) : undefined;
  await client.supportingBrokers();
  const target = await client.exportMetadata("any");
  const copies = target.topics.filter(({ name }) => target.standbyTopics.has(name));
  if (copies.length === 0)
    throw new StartError("This cluster has no standby topics. --bootstrap-server names the standby.");
  const stateOf = ({ name }: TopicMetadata) => target.standbyTopics.get(name) ?? { source: undefined };
  const checked = new Set(last?.topics.followed.map(({ name }) => name));
  const topics = selectRequestedTopics(copies, options.topics ?? []).filter((topic) => {
    if (matchesAny(options.exclude, topic.name)) return false;
    const { source, promotedMs } = stateOf(topic);
    return source === undefined ? promotedMs === undefined : last === undefined || checked.has(topic.name);
  });
  const risks = {
    recentProducers: link ? await findRecentProducers(link, topics).catch(refuse) : [],
    differingSettings: link ? await compareBrokerSettings(link).catch(refuse) : [],
  };
  const nowMs = Math.floor(client.cluster.world.clock.nowMs());
  const warnings = [
    ...recentProducersNote(risks.recentProducers, nowMs),
    ...differingSettingsNote(risks.differingSettings),
  ];
  if (options.dryRun) {
    const missing = link ? (await pairTopics(link)).missing : [];
    const changes = [
      ...topics.map(({ name }) => `promote ${name}${link ? ", if its clients in the source have stopped" : ""}`),
      ...missing.map(({ name }) => `copy and promote ${name}, which --followed leaves out`),
    ];
    for (const warning of warnings) terminal.writeMessage(warning);
    const names = [...topics, ...missing].map(({ name }) => name);
    return printDryRun(terminal, options, { topics: names, isForced: link === undefined, ...risks }, changes);
  }
  // An unavailable partition must not stop a forced promotion.
  const ends = await endOffsetSums(client.admin, topics).catch(() => new Map<string, number>());
  const opened = topics.map(({ id: topicId, name, configs }) => {
    const { retentionMs, resumeMs } = retentionPauseOf({ ...target.topicDefaults, ...configs }, nowMs);
    return { name, topicId, retentionResumeMs: retentionMs < 0 ? 0 : resumeMs };
  });
  const completeMsOf = (topic: TopicMetadata) =>
    checked.has(topic.name) ? last?.startedMs : stateOf(topic).completeMs;
  let abortedTransactions: string[];
  const pausedConnectors: string[] = [];
  try {
    for (const topicsToOpen of splitIntoChunks(opened))
      await client.send("opening the topics", "any", restoreMetadataApi, { topicsToOpen });
    await untilAllBrokersHave(client, ({ standbyTopics }) =>
      topics.every(({ name }) => standbyTopics.get(name)?.source === undefined),
    );
    const copied = topics.flatMap((topic) => {
      const formerId = stateOf(topic).source?.split("/").at(-1);
      const completeMs = link === undefined ? (completeMsOf(topic) ?? 0) : Infinity;
      return formerId === undefined ? [] : { name: topic.name, id: topic.id, formerId, completeMs };
    });
    for (const text of await renewMarkers(client.kafka, copied)) terminal.writeMessage(text);
    // A slow follower may have written older offsets before it was fenced.
    const [problem] = link && last ? (await writeGroups(link, last.groups, { evenIfPromoted: true })).problems : [];
    if (problem !== undefined) throw new StartError(problem);
    const aborted = await abortCopiedTransactions(client, topics);
    abortedTransactions = [...new Set(aborted.map(formatTopicPartition))];
    for (const topic of topics) pausedConnectors.push(...(await pauseConnectors(client, topic)));
    const states = topics.map((topic) => {
      const end = ends.get(topic.name);
      // The source ends each open transaction with a marker, which takes an offset.
      const sourceEndOffsetSum = end && end + aborted.filter((each) => each.topic === topic.name).length;
      const promotedFrom = stateOf(topic).source;
      return [
        topic.name,
        {
          completeMs: completeMsOf(topic),
          promotedMs: nowMs,
          promotedFrom,
          sourceEndOffsetSum,
          ...(link === undefined && { isForced: true as const }),
        },
      ] as const;
    });
    requireAllSucceeded(await storeStates(client, states));
  } catch (error) {
    throw new StartError(`${problemOf(error)}\nThe promotion is not finished. Repeat it before clients start.`);
  }
  const namesOf = (isAffected: (topic: TopicMetadata) => boolean) => topics.filter(isAffected).map(({ name }) => name);
  const isCurrent = (topic: TopicMetadata) =>
    completeMsOf(topic) !== undefined && (checked.has(topic.name) || !stateOf(topic).stopped);
  const completeMs = completeMsOfAll(topics.filter(isCurrent).map((topic) => ({ completeMs: completeMsOf(topic) })));
  const result = {
    topics: namesOf(() => true),
    isForced: last === undefined,
    completeTimestamp: completeMs ?? null,
    incompleteTopics: namesOf((topic) => !isCurrent(topic)),
    groups: last?.groups.map(({ groupId }) => groupId) ?? null,
    abortedTransactions,
    pausedConnectors,
    ...risks,
    pausedRetention: opened.filter(({ retentionResumeMs }) => retentionResumeMs > 0).map(({ name }) => name),
  };
  printResult(terminal, options, result, () => {
    if (topics.length === 0) return "The topics are already promoted.\n";
    const lines = [`Promoted: ${formatTruncatedList(result.topics)}.`];
    if (last !== undefined) lines.push("Nothing is lost. Start the clients with the address of this cluster.");
    else if (completeMs !== undefined)
      lines.push(
        `Records and group offsets are complete up to ${formatTimestamp(completeMs)}, ${readableDuration(Math.max(0, nowMs - completeMs))} ago. Later ones may be lost.`,
      );
    // The source hides groups without an error.
    if (result.groups?.length === 0) lines.push("No group with offsets in these topics is visible in the source.");
    const notes: [readonly string[], string][] = [
      [result.groups ?? [], "These groups continue at their offsets"],
      [result.incompleteTopics, "These topics were stopped or in their first copy, and may lack more"],
      [abortedTransactions, "Open transactions were aborted, so their producers must not commit them in the source"],
      [pausedConnectors, "These connectors are paused. Stop them in the source, then run samsa connect resume NAME"],
      [
        last === undefined ? pausedConnectors : [],
        "Sinks can be ahead of this cluster. samsa connect rewrite corrects the sink of a view, and samsa connect verify --repair the sinks of a database. Check",
      ],
      [namesOf(({ name }) => monitoringTopics.test(name)), "The source's monitoring may still write to these topics"],
      [result.pausedRetention, "Retention resumes within a day in"],
      [
        namesOf(({ name }) => last === undefined && name.endsWith("-changelog")),
        "Before SQL or a streams application starts, delete its state directory. Changelogs",
      ],
    ];
    for (const [names, text] of notes) if (names.length > 0) lines.push(`${text}: ${formatTruncatedList(names)}.`);
    return `${[...lines, ...warnings].join("\n")}\n`;
  });
}

function refuse(error: unknown): never {
  throw new StartError(
    `Nothing is promoted. ${problemOf(error)}\n--force promotes what has been copied, if the source is lost.`,
  );
}

/** Resolves with the partition of each. New producers have ids below the copied ones. */
async function abortCopiedTransactions(
  { admin }: BackupClient,
  topics: readonly TopicMetadata[],
): Promise<TopicPartition[]> {
  const partitions = partitionsOf(topics);
  if (partitions.length === 0) return [];
  const open = requireAllSucceeded(
    await admin.transactions.producers(partitions, { onlyOpenTransactions: true }),
  ).flatMap(({ topic, partition, producers }) =>
    producers
      .filter(({ producerId }) => producerId >= remappedProducerIdBase)
      .map((producer) => ({ topic, partition, ...producer })),
  );
  for (const some of splitIntoChunks(open)) await Promise.all(some.map((each) => admin.transactions.abort(each)));
  return open;
}

/** Does nothing unless the topic has the configurations of Connect. */
async function pauseConnectors(client: BackupClient, topic: TopicMetadata): Promise<string[]> {
  const names = await runningConnectorNames(topic, batchesOf(client, topic.name));
  if (names.length === 0) return names;
  const producer = client.kafka.producer();
  try {
    await Promise.all(
      names.map((name) => producer.send(topic.name, { key: `target-state-${name}`, value: pausedState })),
    );
  } finally {
    await producer.close();
  }
  return names;
}

async function* batchesOf(client: BackupClient, topic: string): AsyncGenerator<Buffer> {
  const partition = { topic, partition: 0 };
  const [start] = requireAllSucceeded(await client.admin.records.offsets([partition], "earliest"));
  for (let offset = start?.offset ?? 0; ;) {
    const options = { deadline: client.deadline(), isReadCommitted: false, bytesMax: fetchBytes };
    const { bytes } = await fetchOnce(client.cluster, { ...partition, offset }, options);
    const last = [...iterateStoredBatches(bytes)].at(-1);
    if (last === undefined) return;
    yield bytes;
    offset = last.lastOffset + 1;
  }
}
