/**
 * Sends the requests of share partition leaders to their coordinator by raw frames, so that it writes every type of
 * record.
 */
import type { Encodable } from "@samsa/protocol";
import { deleteShareGroupStateRequest } from "@samsa/protocol/messages/delete-share-group-state-request";
import { deleteShareGroupStateResponse } from "@samsa/protocol/messages/delete-share-group-state-response";
import { initializeShareGroupStateRequest } from "@samsa/protocol/messages/initialize-share-group-state-request";
import { initializeShareGroupStateResponse } from "@samsa/protocol/messages/initialize-share-group-state-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { readShareGroupStateRequest } from "@samsa/protocol/messages/read-share-group-state-request";
import {
  type ReadShareGroupStateResponsePartitionResult,
  readShareGroupStateResponse,
} from "@samsa/protocol/messages/read-share-group-state-response";
import {
  type WriteShareGroupStateRequestPartitionData,
  writeShareGroupStateRequest,
} from "@samsa/protocol/messages/write-share-group-state-request";
import { writeShareGroupStateResponse } from "@samsa/protocol/messages/write-share-group-state-response";
import type { RawConnection } from "../requests/raw-connection.ts";
import { findCoordinator, sendRequest } from "../requests/raw-coordinators.ts";

const metadata = { request: metadataRequest, response: metadataResponse, version: 12 };
const initialize = {
  request: initializeShareGroupStateRequest,
  response: initializeShareGroupStateResponse,
  version: 0,
};
const read = { request: readShareGroupStateRequest, response: readShareGroupStateResponse, version: 0 };
const write = { request: writeShareGroupStateRequest, response: writeShareGroupStateResponse, version: 1 };
const remove = { request: deleteShareGroupStateRequest, response: deleteShareGroupStateResponse, version: 0 };

type Written = Encodable<WriteShareGroupStateRequestPartitionData>;

/** Acts as the leader of one share partition. */
export class ShareStateWriter {
  connection: RawConnection;
  readonly #groupId: string;
  readonly #topicId: string;
  readonly #partition: number;

  private constructor(connection: RawConnection, key: { groupId: string; topicId: string; partition: number }) {
    this.connection = connection;
    this.#groupId = key.groupId;
    this.#topicId = key.topicId;
    this.#partition = key.partition;
  }

  static async find(
    connection: RawConnection,
    { groupId, topic, partition }: { groupId: string; topic: string; partition: number },
  ): Promise<ShareStateWriter> {
    const { topics } = await sendRequest(connection, metadata, { topics: [{ name: topic }] });
    const topicId = topics[0]?.topicId ?? "";
    await findCoordinator(connection, "share", `${groupId}:${topicId}:${partition}`);
    return new ShareStateWriter(connection, { groupId, topicId, partition });
  }

  async initialize(stateEpoch: number, startOffset: number): Promise<void> {
    await sendRequest(this.connection, initialize, this.#of({ stateEpoch, startOffset }));
  }

  async write(written: Written): Promise<void> {
    await sendRequest(this.connection, write, this.#of(written));
  }

  async read(leaderEpoch: number): Promise<ReadShareGroupStateResponsePartitionResult | undefined> {
    const { results } = await sendRequest(this.connection, read, this.#of({ leaderEpoch }));
    return results[0]?.partitions[0];
  }

  async delete(): Promise<void> {
    await sendRequest(this.connection, remove, this.#of({}));
  }

  #of<Fields extends object>(fields: Fields) {
    const groupId = this.#groupId;
    const topicId = this.#topicId;
    const partition = this.#partition;
    return { groupId, topics: [{ topicId, partitions: [{ partition, ...fields }] }] };
  }
}

export function stateBatch(firstOffset: number, lastOffset: number, deliveryState: number, deliveryCount = 1) {
  return { firstOffset, lastOffset, deliveryState, deliveryCount };
}

/** A snapshot is written after every third update. `topic` has two partitions. */
export async function writeShareStates(connection: RawConnection, topic: string): Promise<void> {
  const [available, acknowledged, archived] = [0, 2, 4];
  const writer = await ShareStateWriter.find(connection, { groupId: "by-hand", topic, partition: 0 });
  const other = await ShareStateWriter.find(connection, { groupId: "by:hand", topic, partition: 1 });
  await writer.initialize(1, -1);
  await other.initialize(1, 7);
  await writer.read(0);
  const known = { stateEpoch: 1, leaderEpoch: 0 };
  const writes: readonly Written[] = [
    { startOffset: 0, deliveryCompleteCount: 3, stateBatches: [stateBatch(2, 4, acknowledged)] },
    {
      ...{ startOffset: -1, deliveryCompleteCount: 4 },
      stateBatches: [stateBatch(10, 12, available), stateBatch(5, 5, archived, 5), stateBatch(13, 15, available)],
    },
    {
      startOffset: 1,
      deliveryCompleteCount: 4,
      stateBatches: [stateBatch(0, 1, acknowledged), stateBatch(11, 11, 2, 2)],
    },
    { startOffset: 3, deliveryCompleteCount: 3, stateBatches: [stateBatch(14, 20, acknowledged, 1)] },
    { startOffset: 3, deliveryCompleteCount: 3, stateBatches: [] },
  ];
  for (const written of writes) await writer.write({ ...known, ...written });
  // The partition gets new leaders.
  await writer.read(3);
  await other.read(2);
  await other.read(2);
  await other.delete();
  await other.delete();
  await other.initialize(0, 0);
  // The start offset is altered.
  const later = { stateEpoch: 1, leaderEpoch: 3, deliveryCompleteCount: 0 };
  for (const startOffset of [21, 22]) await writer.write({ ...later, startOffset });
  await writer.initialize(2, 5);
  await writer.read(3);
  await writer.write({ ...later, stateEpoch: 2, startOffset: 6 });
}
