/**
 * A cluster in the simulated world that knows as much of Kafka as a producer needs. The test decides what happens to
 * each batch: it is stored or refused, or the request or the response gets lost. The partitions check the sequence
 * numbers of producers as Kafka's do.
 */
import { type Clock, sleep } from "@samsa/env";
import type { Simulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { type MetadataRequest, metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { type ProduceRequest, produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { ScriptedBroker } from "../../testing/scripted-broker.ts";
import { type AppendResult, FakePartition, parseReceivedBatch, type ReceivedBatch } from "./fake-partition.ts";

/**
 * The fate of a batch. A number is the error code of its refusal; a list has the indexes of the records that are
 * refused as invalid. With `storedWithError` the batch is in the log, and its response is this error code.
 */
export type BatchFault =
  "stored" | "request lost" | "response lost" | number | readonly number[] | { readonly storedWithError: number };

/** The fate of a whole request. Meanwhile the broker reads nothing more from the connection. */
export interface RequestFault {
  /** How long the request stays unread, even if the client has given up waiting. */
  readonly readAfterMs?: number;
  readonly respondAfterMs?: number;
  readonly throttleTimeMs?: number;
}

export class FakeCluster {
  readonly topics = new Map<string, FakePartition[]>();
  readonly brokers: ScriptedBroker[];
  /** Brokers that accept every request and respond to none. */
  readonly hanging = new Set<number>();
  /** Called for each batch before it is stored. */
  fault: (batch: ReceivedBatch) => BatchFault = () => "stored";
  /** Called for each request with records. */
  pace: () => RequestFault = () => ({});
  readonly #clock: Clock;
  #producerIds = 0;

  private constructor(simulation: Simulation, count: number) {
    this.#clock = simulation.world("brokers").clock;
    this.brokers = Array.from({ length: count }, (_, id) => this.#broker(simulation, id));
  }

  static async start(simulation: Simulation, count: number): Promise<FakeCluster> {
    const cluster = new FakeCluster(simulation, count);
    for (const broker of cluster.brokers) await broker.listen();
    return cluster;
  }

  get bootstrap(): string {
    return this.brokers.map((_, id) => `${hostOf(id)}:9092`).join(",");
  }

  /** `leaders` has the leader of each partition; -1 when it has none. */
  create(topic: string, leaders: readonly number[]): FakePartition[] {
    const partitions = leaders.map((leader, index) => new FakePartition(topic, index, leader));
    this.topics.set(topic, partitions);
    return partitions;
  }

  #broker(simulation: Simulation, id: number): ScriptedBroker {
    const unlessHanging = <T>(response: () => T): T | undefined => (this.hanging.has(id) ? undefined : response());
    return new ScriptedBroker(simulation.world(hostOf(id)))
      .on(metadataRequest, metadataResponse, (request) => unlessHanging(() => this.#metadata(request)))
      .on(initProducerIdRequest, initProducerIdResponse, () =>
        unlessHanging(() => ({ producerId: ++this.#producerIds, producerEpoch: 0 })),
      )
      .on(produceRequest, produceResponse, (request) => unlessHanging(() => this.#produce(id, request)));
  }

  #metadata({ topics }: MetadataRequest) {
    const names = topics?.map(({ name }) => name ?? "") ?? [...this.topics.keys()];
    return {
      brokers: this.brokers.map((_, nodeId) => ({ nodeId, host: hostOf(nodeId), port: 9092, rack: `rack-${nodeId}` })),
      controllerId: 0,
      topics: names.map((name) => {
        const partitions = this.topics.get(name);
        if (partitions === undefined) return { name, errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION };
        return {
          name,
          partitions: partitions.map(({ index, leader }) => ({
            partitionIndex: index,
            leaderId: leader,
            replicaNodes: [Math.max(0, leader)],
          })),
        };
      }),
    };
  }

  #produce(broker: number, request: ProduceRequest) {
    const { readAfterMs = 0, respondAfterMs = 0, throttleTimeMs = 0 } = this.pace();
    if (request.acks === 0) {
      this.#store(broker, request);
      return undefined;
    }
    if (readAfterMs + respondAfterMs + throttleTimeMs === 0) return this.#store(broker, request);
    return (async () => {
      await sleep(this.#clock, readAfterMs);
      const response = this.#store(broker, request);
      await sleep(this.#clock, respondAfterMs);
      return response === undefined ? undefined : { ...response, throttleTimeMs };
    })();
  }

  /** Undefined when the connection ends instead of a response. */
  #store(broker: number, { topicData }: ProduceRequest) {
    let isLost = false;
    const responses = topicData.map(({ name, partitionData }) => ({
      name,
      partitionResponses: partitionData.map(({ index, records }) => {
        const partition = this.topics.get(name)?.[index];
        const result = this.#append(broker, partition, records ?? Buffer.alloc(0));
        if (result === "lost") isLost = true;
        return { index, ...(result === "lost" ? {} : result), logAppendTimeMs: -1 };
      }),
    }));
    if (!isLost) return { responses };
    this.brokers[broker]?.cutConnections();
    return undefined;
  }

  #append(broker: number, partition: FakePartition | undefined, records: Buffer): AppendResult | "lost" {
    if (partition?.leader !== broker) return { errorCode: errorCode.NOT_LEADER_OR_FOLLOWER, baseOffset: -1 };
    const batch = parseReceivedBatch(partition, records);
    const fault = this.fault(batch);
    if (fault === "request lost") return "lost";
    if (typeof fault === "number") return { errorCode: fault, baseOffset: -1 };
    if (isPartitionList(fault)) {
      const recordErrors = fault.map((batchIndex) => ({ batchIndex, batchIndexErrorMessage: "it is bad" }));
      return { errorCode: errorCode.INVALID_RECORD, baseOffset: -1, recordErrors };
    }
    const result = partition.append(batch);
    if (typeof fault === "object") return { errorCode: fault.storedWithError, baseOffset: -1 };
    return fault === "response lost" ? "lost" : result;
  }
}

function isPartitionList(fault: BatchFault): fault is readonly number[] {
  return Array.isArray(fault);
}

function hostOf(id: number): string {
  return `broker-${id}`;
}
