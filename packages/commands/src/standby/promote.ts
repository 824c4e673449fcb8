/**
 * `samsa standby promote`: opens standby topics for writing, after two last rounds unless the source is lost.
 *
 * Invariant: it can be repeated. A topic gets `promotedMs` last, and is finished only once.
 */
import { fetchOnce } from "@samsa/client/internals";
import { readableDuration, sleep } from "@samsa/env";
import { completeMsOfAll, remappedProducerIdBase } from "@samsa/metadata/configuration";
import { iterateStoredBatches } from "@samsa/protocol/records";
import { type BackupClient, requireAllSucceeded } from "../backup/backup-client.ts";
import type { TopicMetadata } from "../backup/manifest.ts";
import { restoreMetadataApi, splitIntoChunks } from "../backup/restore-metadata.ts";
import { pausedState } from "../backup/restore-partition.ts";
import { formatTruncatedList } from "../backup/restore-plan.ts";
import { retentionPauseOf, untilAllBrokersHave } from "../backup/restore-topics.ts";
import { runningConnectorNames } from "../backup/saved-records.ts";
import { StartError } from "../calling/start-error.ts";
import { printDryRun } from "../cluster-command/dry-run.ts";
import { compileAnchoredPattern, selectRequestedTopics } from "../cluster-command/topic-names.ts";
import { printResult } from "../terminal/output.ts";
import { formatTimestamp } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { writeGroups } from "./copy-groups.ts";
import { Follower, type Round, takenNamesProblem } from "./follower.ts";
import { type Link, problemOf, type StandbyOptions, storeStates } from "./link.ts";

/** The source must not change for this long. */
const quietMs = 2000;
const retryMs = 500;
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
    const { source, promotedMs } = stateOf(topic);
    return source === undefined ? promotedMs === undefined : last === undefined || checked.has(topic.name);
  });
  if (options.dryRun) {
    const names = topics.map(({ name }) => name);
    const changes = names.map((name) => `promote ${name}${link ? ", if its clients in the source have stopped" : ""}`);
    return printDryRun(terminal, options, { topics: names, isForced: link === undefined }, changes);
  }
  const nowMs = Math.floor(client.cluster.world.clock.nowMs());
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
    // A slow follower may have written older offsets before it was fenced.
    const [problem] = link && last ? (await writeGroups(link, last.groups, { evenIfPromoted: true })).problems : [];
    if (problem !== undefined) throw new StartError(problem);
    abortedTransactions = await abortCopiedTransactions(client, topics);
    for (const topic of topics) pausedConnectors.push(...(await pauseConnectors(client, topic)));
    const states = topics.map((topic) => [topic.name, { completeMs: completeMsOf(topic), promotedMs: nowMs }] as const);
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
      [result.pausedRetention, "Retention resumes within a day in"],
      [
        namesOf(({ name }) => last === undefined && name.endsWith("-changelog")),
        "Before SQL or a streams application starts, delete its state directory. Changelogs",
      ],
    ];
    for (const [names, text] of notes) if (names.length > 0) lines.push(`${text}: ${formatTruncatedList(names)}.`);
    return `${lines.join("\n")}\n`;
  });
}

function refuse(error: unknown): never {
  throw new StartError(
    `Nothing is promoted. ${problemOf(error)}\n--force promotes what has been copied, if the source is lost.`,
  );
}

async function lastRounds(terminal: Terminal, link: Link): Promise<Round> {
  const follower = new Follower(link);
  const first = await completeRound(terminal, link, follower);
  const [problem] = await follower.copySettings();
  if (problem !== undefined) throw new StartError(problem);
  await sleep(link.clock, quietMs);
  const second = await completeRound(terminal, link, follower);
  const ends = new Map(first.partitions.map(({ name, source }) => [name, source.end]));
  const written = second.partitions.filter(({ name, end }) => end !== ends.get(name)).map(({ name }) => name);
  if (written.length > 0)
    throw new StartError(`Stop the producers that still write to the source: ${formatTruncatedList(written)}.`);
  // Consumers that assign their partitions themselves are not members.
  const offsets = new Map(first.groups.map(({ groupId, offsets }) => [groupId, JSON.stringify(offsets)]));
  const moved = second.groups.filter((group) => offsets.get(group.groupId) !== JSON.stringify(group.offsets));
  if (moved.length > 0)
    throw new StartError(
      `Stop the groups that still commit offsets in the source: ${formatTruncatedList(moved.map(({ groupId }) => groupId))}.`,
    );
  return second;
}

/** A round would copy the topics of a mistaken cluster, and skip the standby's. */
async function refuseOtherSource({ source, standby, selection }: Link): Promise<void> {
  const { clusterId } = await source.cluster.uncachedMetadata([], source.deadline());
  const names = [...(await standby.exportMetadata("any")).standbyTopics]
    .filter(([, topic]) => topic.source?.startsWith(`${clusterId}/`) === false)
    .map(([name]) => name)
    .filter((name) => selection.length === 0 || selection.some((text) => compileAnchoredPattern(text).test(name)));
  if (names.length > 0)
    throw new StartError(
      `These topics are not copies of the cluster at --from: ${formatTruncatedList(names)}. Correct it, or choose other topics with --topics.`,
    );
}

/** Repeats rounds while they make progress. Rejects if something stands in the way of a promotion without loss. */
async function completeRound(terminal: Terminal, link: Link, follower: Follower): Promise<Round> {
  for (let deadline = link.source.deadline(); ; ) {
    const round = await follower.round();
    const reading = round.groups.filter(({ hasMembers }) => hasMembers).map(({ groupId }) => groupId);
    const obstacles = [
      ...takenNamesProblem(round.topics),
      ...Array.from(
        round.topics.stopped.values(),
        ({ stopped }) => `${stopped} Delete its copy, or choose other topics with --topics.`,
      ),
      ...(reading.length > 0
        ? [`Stop the groups that have members in the source: ${formatTruncatedList(reading)}.`]
        : []),
      ...(round.activeGroups.length > 0
        ? [`Stop the groups that have members in the standby: ${formatTruncatedList(round.activeGroups)}.`]
        : []),
    ];
    if (obstacles.length > 0) throw new StartError(obstacles.join("\n"));
    if (round.isComplete) return round;
    if (round.bytes > 0 && round.problems.length === 0) {
      deadline = link.source.deadline();
      terminal.writeMessage(`Copying. Records left: ${round.recordsBehind}.`);
    } else if (deadline.isOver) throw new StartError(round.problems[0] ?? "The source returns no records.");
    else await sleep(link.clock, retryMs);
  }
}

/** Resolves with the partitions that had one. New producers have ids below the copied ones. */
async function abortCopiedTransactions({ admin }: BackupClient, topics: readonly TopicMetadata[]): Promise<string[]> {
  const partitions = topics.flatMap(({ name: topic, partitionCount }) =>
    Array.from({ length: partitionCount }, (_, partition) => ({ topic, partition })),
  );
  if (partitions.length === 0) return [];
  const open = requireAllSucceeded(await admin.transactions.producers(partitions)).flatMap(
    ({ topic, partition, producers }) =>
      producers
        .filter(
          ({ producerId, transactionStartOffset }) =>
            transactionStartOffset >= 0 && producerId >= remappedProducerIdBase,
        )
        .map((producer) => ({ topic, partition, ...producer })),
  );
  for (const some of splitIntoChunks(open)) await Promise.all(some.map((each) => admin.transactions.abort(each)));
  return [...new Set(open.map(({ topic, partition }) => `${topic}-${partition}`))];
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
  for (let offset = start?.offset ?? 0; ; ) {
    const options = { deadline: client.deadline(), isReadCommitted: false, bytesMax: fetchBytes };
    const { bytes } = await fetchOnce(client.cluster, { ...partition, offset }, options);
    const last = [...iterateStoredBatches(bytes)].at(-1);
    if (last === undefined) return;
    yield bytes;
    offset = last.lastOffset + 1;
  }
}
