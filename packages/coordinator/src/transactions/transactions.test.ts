/** Transactions as transcripts (`testdata/*.txt`; runtime/test-bed.ts describes the format), with their records. */
import assert from "node:assert";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { emptyMetadataImage, MetadataDelta, type MetadataImage } from "@samsa/metadata/image";
import { errorByCode, errorCode, type MessageCodec } from "@samsa/protocol";
import {
  type AddPartitionsToTxnRequest,
  addPartitionsToTxnRequest,
} from "@samsa/protocol/messages/add-partitions-to-txn-request";
import {
  type DescribeTransactionsRequest,
  describeTransactionsRequest,
} from "@samsa/protocol/messages/describe-transactions-request";
import { endTxnRequest } from "@samsa/protocol/messages/end-txn-request";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import type { TransactionLogValue } from "@samsa/protocol/messages/transaction-log-value";
import { buildRecordBatch } from "@samsa/protocol/records";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { CoordinatorTestBed, type TranscriptOperation } from "../runtime/test-bed.ts";
import { addPartitionsToTransaction, type TransactionPartitions } from "./add-partitions.ts";
import { describeTransaction } from "./describe-transaction.ts";
import { endTransaction } from "./end-transaction.ts";
import { initTransactionalProducerId } from "./init-producer-id.ts";
import { listPartitions, toPartitionSet } from "./partition-set.ts";
import { type TransactionRecord, transactionRecordSerde } from "./transaction-record.ts";
import type { TransactionServices } from "./transaction-services.ts";
import { TransactionCoordinatorState } from "./transaction-state.ts";
import { type PartitionVerificationResult, verifyPartitionsInTransaction } from "./verify-partitions.ts";

type Operation<Request, Response> = CoordinatorOperation<
  TransactionCoordinatorState,
  TransactionRecord,
  Request,
  Response
>;

/** Formats a response for a transcript. */
function formatted(response: unknown): unknown {
  if (typeof response === "number") return { errorCode: response };
  const absent = (response as Partial<PartitionVerificationResult>).absent;
  return absent === undefined
    ? response
    : { ...(response as PartitionVerificationResult), absent: listPartitions(absent) };
}

function transcript<Request, Inner, Response>(
  request: MessageCodec<Request>,
  operation: Operation<Inner, Response>,
  inner: (request: Request) => Inner,
): TranscriptOperation<TransactionCoordinatorState, TransactionRecord> {
  const whole: Operation<Request, unknown> = {
    handle(state, given, context) {
      const result = operation.handle(state, inner(given), context);
      return { ...result, response: formatted(result.response) };
    },
    refuse: (given, error, context) => formatted(operation.refuse(inner(given), error, context)),
  };
  return { operation: whole, request } as unknown as TranscriptOperation<
    TransactionCoordinatorState,
    TransactionRecord
  >;
}

function partitionsOf(version: number): (request: AddPartitionsToTxnRequest) => TransactionPartitions {
  return ({ transactions: [transaction] }) => {
    assert(transaction !== undefined);
    const { transactionalId, producerId, producerEpoch, topics } = transaction;
    return {
      transactionalId,
      producerId: Number(producerId),
      producerEpoch,
      partitions: toPartitionSet(topics),
      version,
    };
  };
}

const same = <T>(request: T): T => request;
const operations = {
  init: transcript(initProducerIdRequest, initTransactionalProducerId, same),
  add: transcript(addPartitionsToTxnRequest, addPartitionsToTransaction, partitionsOf(2)),
  "add-old": transcript(addPartitionsToTxnRequest, addPartitionsToTransaction, partitionsOf(0)),
  verify: transcript(addPartitionsToTxnRequest, verifyPartitionsInTransaction, partitionsOf(0)),
  end: transcript(endTxnRequest, endTransaction, same),
  describe: transcript(describeTransactionsRequest, describeTransaction, firstId),
};

function firstId({ transactionalIds }: DescribeTransactionsRequest): string {
  return transactionalIds[0] ?? "";
}

function withFeature(featureLevel: number): MetadataImage {
  const delta = new MetadataDelta(emptyMetadataImage);
  delta.replay({ type: "FeatureLevelRecord", version: 0, message: { name: "transaction.version", featureLevel } });
  return delta.apply(emptyMetadataImage.provenance);
}

/** A coordinator with the topic `t`, and services that a transcript can control. */
function bed(): CoordinatorTestBed<TransactionCoordinatorState, TransactionRecord> {
  let image = withFeature(2);
  let nextProducerId = 1000;
  let idsLeft = Number.POSITIVE_INFINITY;
  /** The error code with which partitions refuse the next marker. */
  let markerError: number = errorCode.NONE;
  /** A partition that returns another error, and how often it still does. */
  let failing = { partition: -1, times: 0 };
  const outside: TransactionServices = {
    settings: () => ({
      ...{ timeoutCheckIntervalMs: 10_000 },
      ...{ expirationMs: 3_600_000, expirationCheckIntervalMs: 600_000 },
    }),
    nextProducerId: () => (idsLeft-- > 0 ? nextProducerId++ : undefined),
    isSyncedAtCommit: () => false,
    openPartitions: () => new Map(),
    writeMarker(marker, partitions, done) {
      const errors = new Map(partitions.map((at) => [at, markerError]));
      for (const at of partitions)
        if (at.partition === failing.partition && failing.times-- > 0) errors.set(at, errorCode.NOT_LEADER_OR_FOLLOWER);
      const names = partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(" ");
      const errorNames = [...new Set(errors.values())].map((error) => errorByCode(error).name).join(" and ");
      coordinator.note(`marker to ${names} ${JSON.stringify(marker)} ${errorNames}`);
      for (const [at, error] of errors) coordinator.simulation.world("broker").clock.defer(() => done(at, error));
    },
  };
  const serde = transactionRecordSerde(() => image.features.level("transaction.version"));
  const coordinator = new CoordinatorTestBed<TransactionCoordinatorState, TransactionRecord>({
    serde,
    createState: (services) => new TransactionCoordinatorState(services, outside),
    operations,
    image: () => image,
    commands: {
      "markers-get": (name: keyof typeof errorCode) => {
        markerError = errorCode[name];
      },
      "partition-fails": (given: typeof failing) => {
        failing = { ...given };
      },
      "transaction-version": (level: number) => {
        image = withFeature(level);
        coordinator.setTopics({ t: 3 });
      },
      "producer-ids-left": (count: number) => {
        idsLeft = count;
      },
      "written-before": (value: TransactionLogValue) => {
        const record = serde.encode({ type: "TransactionLog", key: { transactionalId: "x" }, value });
        coordinator.log.add(buildRecordBatch({ records: [{ timestamp: 0, ...record }] }));
      },
    },
  });
  coordinator.setTopics({ t: 3 });
  return coordinator;
}

const directory = join(import.meta.dirname, "testdata");

for (const name of readdirSync(directory)) {
  test(`the transaction coordinator matches the transcript: ${name.replace(".txt", "").replaceAll("-", " ")}`, async () => {
    const path = join(directory, name);
    const recorded = readFileSync(path, "utf8");
    const played = await bed().play(recorded);
    if (process.env.SAMSA_RECORD === "1") writeFileSync(path, played);
    else assert.equal(played, recorded);
  });
}
