/** Administers the offsets of logs and of groups. */
import { applicationMetadata, commitOffsets } from "@samsa/client/internals";
import { errorCode } from "@samsa/protocol";
import { deleteRecordsRequest } from "@samsa/protocol/messages/delete-records-request";
import { deleteRecordsResponse } from "@samsa/protocol/messages/delete-records-response";
import { offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";
import type { FetchOffsetsPartition, OffsetAdministration, SeekEntry } from "../api/admin.ts";
import { KafkaJSBrokerNotFound, KafkaJSDeleteTopicRecordsError, KafkaJSNonRetriableError } from "../api/errors.ts";
import { checkArgument, checkListArgument, checkNameArgument, parseOffset } from "../common/arguments.ts";
import { specialOffsets } from "../common/constants.ts";
import { parseOffsetsToCommit } from "../common/offsets.ts";
import { runWithRetries } from "../common/retries.ts";
import { protocolErrorFromResponse, throwFirstResponseError } from "../common/translated-errors.ts";
import { describeGroup } from "../connection/describe-group.ts";
import { fetchPartitionNumbers, listPartitionOffsets, requestMetadata } from "../connection/metadata.ts";
import type { ClientSession } from "../connection/session.ts";

/** The next version has a list of groups. */
const offsetFetchApi = { request: offsetFetchRequest, response: offsetFetchResponse, highestVersion: 7 };
const deleteRecordsApi = { request: deleteRecordsRequest, response: deleteRecordsResponse };
const deleteTimeoutMs = 5000;

export function createOffsetAdministration(session: ClientSession): OffsetAdministration {
  const fetchTopicOffsets: OffsetAdministration["fetchTopicOffsets"] = async (topic) => {
    checkNameArgument(topic, "topic");
    const partitions = await runWithRetries(session.retry, () => fetchPartitionNumbers(session, topic));
    // In this order no start is after its end.
    const starts = await listPartitionOffsets(session, topic, partitions, specialOffsets.earliest);
    const ends = await listPartitionOffsets(session, topic, partitions, specialOffsets.latest);
    return ends.map((end, index) => ({ ...end, high: end.offset, low: starts[index]?.offset ?? end.offset }));
  };

  const setOffsets: OffsetAdministration["setOffsets"] = async ({ groupId, topic, partitions }) => {
    checkNameArgument(groupId, "groupId");
    checkNameArgument(topic, "topic");
    checkListArgument(partitions, "partitions", { mayBeEmpty: false });
    const offsets = parseOffsetsToCommit([{ topic, partitions }], specialOffsets.earliest);
    const existing = await fetchPartitionNumbers(session, topic);
    for (const { partition } of offsets)
      checkArgument(existing.includes(partition), `${topic} has no partition ${partition}`);
    const { state } = await describeGroup(session, groupId);
    checkArgument(state === "Empty" || state === "Dead", `group ${groupId} must have no members, but it is ${state}`);
    const commit = { group: { groupId, memberId: "", instanceId: null, generation: -1 }, offsets, isAwaited: true };
    await session.call((cluster, deadline) => commitOffsets(cluster, () => commit, deadline));
  };

  const resolveAndCommit = async (groupId: string, topic: string, committed: readonly FetchOffsetsPartition[]) => {
    const logs = new Map((await fetchTopicOffsets(topic)).map((log) => [log.partition, log]));
    const partitions = committed.map((each) => {
      const log = logs.get(each.partition);
      const resolved = Number(each.offset) === specialOffsets.earliest ? log?.low : log?.high;
      return Number(each.offset) < 0 ? { ...each, offset: resolved ?? each.offset } : each;
    });
    await setOffsets({ groupId, topic, partitions });
    return { topic, partitions };
  };

  return {
    fetchTopicOffsets,
    setOffsets,
    async fetchTopicOffsetsByTimestamp(topic, timestamp) {
      checkNameArgument(topic, "topic");
      const partitions = await runWithRetries(session.retry, () => fetchPartitionNumbers(session, topic));
      return listPartitionOffsets(session, topic, partitions, Number(timestamp ?? specialOffsets.latest));
    },
    async fetchOffsets({ groupId, topics, resolveOffsets }) {
      checkNameArgument(groupId, "groupId");
      checkListArgument(topics ?? [], "topics");
      const committed = await groupOffsets(session, groupId, topics ?? []);
      return resolveOffsets
        ? Promise.all(committed.map(({ topic, partitions }) => resolveAndCommit(groupId, topic, partitions)))
        : committed;
    },
    async resetOffsets({ groupId, topic, earliest }) {
      checkNameArgument(groupId, "groupId");
      checkNameArgument(topic, "topic");
      const offset = String(earliest ? specialOffsets.earliest : specialOffsets.latest);
      const partitions = (await fetchPartitionNumbers(session, topic)).map((partition) => ({ partition, offset }));
      await setOffsets({ groupId, topic, partitions });
    },
    async deleteTopicRecords({ topic, partitions }) {
      checkNameArgument(topic, "topic");
      checkListArgument(partitions, "partitions", { mayBeEmpty: false });
      await runWithRetries(session.retry, () => deleteRecords(session, topic, partitions));
    },
  };
}

/** No topics stand for all that have offsets. Negative offsets are returned as they were committed. */
async function groupOffsets(session: ClientSession, groupId: string, names: readonly string[]) {
  const requested = await Promise.all(
    names.map(async (name) => ({ name, partitionIndexes: await fetchPartitionNumbers(session, name) })),
  );
  const message = () => ({ groupId, topics: names.length === 0 ? null : requested });
  const response = await session.request({
    target: { group: groupId },
    api: offsetFetchApi,
    message,
    statuses: (whole) => [whole],
  });
  throwFirstResponseError(
    [response, ...response.topics.flatMap(({ partitions }) => partitions)],
    `fetching the offsets of group ${groupId}`,
  );
  return response.topics.map(({ name, partitions }) => ({
    topic: name,
    partitions: partitions.map((each) => ({
      partition: each.partitionIndex,
      offset: String(each.committedOffset),
      metadata: applicationMetadata(each.metadata) || null,
    })),
  }));
}

async function deleteRecords(session: ClientSession, topic: string, entries: readonly SeekEntry[]): Promise<void> {
  const [metadata] = (await requestMetadata(session, [topic])).topics;
  const leaderOf = ({ partition }: SeekEntry) =>
    metadata?.partitions.find((each) => each.partitionIndex === partition)?.leaderId ?? -1;
  const byLeader = Map.groupBy(entries, leaderOf);
  const leaderless = byLeader.get(-1)?.map((entry) => ({
    ...entry,
    error: new KafkaJSBrokerNotFound(`${topic}-${entry.partition} has no leader`, { retriable: false }),
  }));
  if (leaderless !== undefined) throw new KafkaJSDeleteTopicRecordsError({ topic, partitions: leaderless });
  const deleting = Array.from(byLeader, async ([broker, led]) => {
    const partitions = led.map(({ partition, offset }) => ({
      partitionIndex: partition,
      offset: parseOffset(offset, specialOffsets.latest),
    }));
    const message = () => ({ topics: [{ name: topic, partitions }], timeoutMs: deleteTimeoutMs });
    const response = await session.request({ target: { broker }, api: deleteRecordsApi, message });
    const failed = response.topics
      .flatMap((each) => each.partitions)
      .filter((each) => each.errorCode !== errorCode.NONE);
    return failed.map((each) => ({
      partition: each.partitionIndex,
      offset: led.find(({ partition }) => partition === each.partitionIndex)?.offset ?? "",
      error: protocolErrorFromResponse(each, `deleting records of ${topic}-${each.partitionIndex}`),
    }));
  });
  const partitions = (await Promise.all(deleting)).flat();
  if (partitions.length === 0) return;
  const error = new KafkaJSDeleteTopicRecordsError({ topic, partitions });
  throw error.retriable ? error : new KafkaJSNonRetriableError(error, { cause: error });
}
