/**
 * Delivers markers to the leaders of partitions: appends them where this broker leads, and sends WriteTxnMarkers to the
 * others.
 */
import { listTopics, type TopicPartition, toPartitionSet } from "@samsa/coordinator";
import type { Clock, Logger } from "@samsa/env";
import type { MetadataImage } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import { writeTxnMarkersRequest } from "@samsa/protocol/messages/write-txn-markers-request";
import { writeTxnMarkersResponse } from "@samsa/protocol/messages/write-txn-markers-response";
import { markersPerRequestMax } from "../../limits.ts";
import type { InterBrokerClient } from "../../other-nodes/inter-broker-client.ts";
import { PerBrokerRequestBatcher } from "../../other-nodes/per-broker-request-batcher.ts";
import type { MarkerWithCoordinatorEpoch, TransactionMarkerAppender } from "./marker-appender.ts";

const api = { request: writeTxnMarkersRequest, response: writeTxnMarkersResponse };

/** Receives the result of the marker in one partition, as an error code. */
type MarkerDone = (at: TopicPartition, error: number) => void;

interface SentMarker {
  readonly marker: MarkerWithCoordinatorEpoch;
  readonly at: TopicPartition;
  readonly done: MarkerDone;
}

export interface TransactionMarkerSenderOptions {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly image: () => MetadataImage;
  readonly appender: TransactionMarkerAppender;
  readonly brokers: InterBrokerClient;
}

export class TransactionMarkerSender {
  readonly #options: TransactionMarkerSenderOptions;
  readonly #batches: PerBrokerRequestBatcher<SentMarker>;

  constructor(options: TransactionMarkerSenderOptions) {
    this.#options = options;
    this.#batches = new PerBrokerRequestBatcher({
      clock: options.clock,
      itemsMax: markersPerRequestMax,
      send: (brokerId, markers) => this.#sendTo(brokerId, markers),
    });
  }

  /** Tries once. `done` is called once for each partition, and never synchronously. */
  send(marker: MarkerWithCoordinatorEpoch, partitions: readonly TopicPartition[], done: MarkerDone): void {
    const { nodeId, clock, appender, image } = this.#options;
    const { topics } = image();
    for (const at of partitions) {
      const leader = topics.topic(at.topic)?.partitions.get(at.partition)?.leader;
      if (leader === nodeId) void appender.append(marker, at).then((error) => done(at, error));
      else if (leader === undefined || leader < 0) clock.defer(() => done(at, errorCode.LEADER_NOT_AVAILABLE));
      else this.#batches.add(leader, { marker, at, done });
    }
  }

  async #sendTo(brokerId: number, sent: readonly SentMarker[]): Promise<void> {
    const markers = [...Map.groupBy(sent, ({ marker }) => marker)].map(([marker, its]) => ({
      producerId: marker.producerId,
      producerEpoch: marker.producerEpoch,
      transactionResult: marker.isCommit,
      topics: topicsOf(its),
      coordinatorEpoch: marker.coordinatorEpoch,
      transactionVersion: marker.transactionVersion,
    }));
    const outcomes = new Map<string, number>();
    let missing: number = errorCode.UNKNOWN_SERVER_ERROR;
    try {
      const response = await this.#options.brokers.call(brokerId, "markers", api, { markers });
      for (const { producerId, topics } of response.markers)
        for (const { name, partitions } of topics)
          for (const { partitionIndex, errorCode: error } of partitions)
            outcomes.set(`${producerId} ${name}-${partitionIndex}`, error);
    } catch (error) {
      this.#options.logger.debug(`Broker ${brokerId} did not respond to transaction markers`, { error });
      missing = errorCode.NETWORK_EXCEPTION;
    }
    for (const { marker, at, done } of sent)
      done(at, outcomes.get(`${marker.producerId} ${at.topic}-${at.partition}`) ?? missing);
  }
}

function topicsOf(sent: readonly SentMarker[]) {
  const partitions = toPartitionSet(sent.map(({ at }) => ({ name: at.topic, partitions: [at.partition] })));
  return listTopics(partitions).map((topic) => ({ name: topic.name, partitionIndexes: topic.partitions }));
}
