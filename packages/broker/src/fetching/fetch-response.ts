/** Builds the Fetch response: partitions grouped by topic, record bytes in the parts in which they were read. */
import type { FileRange } from "@samsa/env";
import type { Encodable } from "@samsa/protocol";
import { errorCode } from "@samsa/protocol";
import type { FetchResponse, FetchResponsePartitionData } from "@samsa/protocol/messages/fetch-response";
import type { NodeServices } from "../handlers/node-services.ts";
import { CurrentLeaderHints } from "../topics/current-leaders.ts";
import type { FetchedPartition } from "./fetch-read.ts";

interface FetchOutcome {
  readonly error: number;
  readonly sessionId: number;
  readonly named: readonly FetchedPartition[];
}

interface FetchResponseOptions {
  readonly version: number;
  readonly listenerName: string;
  readonly services: NodeServices;
}

/** The first version whose clients know KAFKA_STORAGE_ERROR. */
const storageErrorVersion = 6;
const currentLeaderVersion = 16;

export function buildFetchResponse(
  outcome: FetchOutcome,
  options: FetchResponseOptions,
): Encodable<FetchResponse, FileRange> {
  const leaders = new CurrentLeaderHints(options.services, options.listenerName);
  const responses: {
    topic: string;
    topicId: string;
    partitions: Encodable<FetchResponsePartitionData, FileRange>[];
  }[] = [];
  let last: (typeof responses)[number] | undefined;
  for (const result of outcome.named) {
    const { target } = result;
    const data = partitionData(result, options.version, leaders);
    if (last !== undefined && last.topic === target.topic && last.topicId === target.topicId) {
      last.partitions.push(data);
    } else {
      last = { topic: target.topic, topicId: target.topicId, partitions: [data] };
      responses.push(last);
    }
  }
  return { errorCode: outcome.error, sessionId: outcome.sessionId, responses, nodeEndpoints: leaders.endpoints };
}

function partitionData(
  result: FetchedPartition,
  version: number,
  leaders: CurrentLeaderHints,
): Encodable<FetchResponsePartitionData, FileRange> {
  const data = {
    partitionIndex: result.target.partition,
    errorCode: errorInVersion(result.errorCode, version),
    highWatermark: result.highWatermark,
    lastStableOffset: result.lastStableOffset,
    logStartOffset: result.logStartOffset,
    abortedTransactions: result.abortedTransactions,
    preferredReadReplica: result.preferredReplica,
    records: result.parts,
  };
  // Object spread is slow in the engine, so rarely used fields are added only where they are needed.
  const isPlain = result.errorCode === errorCode.NONE && result.divergingEpoch === undefined;
  return isPlain ? data : { ...data, ...exception(result, version, leaders) };
}

function exception(result: FetchedPartition, version: number, leaders: CurrentLeaderHints) {
  return {
    ...(result.divergingEpoch === undefined ? {} : { divergingEpoch: result.divergingEpoch }),
    ...(version < currentLeaderVersion ? {} : leaders.forError(result.errorCode, result.partition, result.target)),
  };
}

function errorInVersion(error: number, version: number): number {
  const unknown = error === errorCode.KAFKA_STORAGE_ERROR && version < storageErrorVersion;
  return unknown ? errorCode.NOT_LEADER_OR_FOLLOWER : error;
}
