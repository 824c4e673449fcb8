/** Responses of other coordinators, as Apache Kafka and earlier releases send them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { aclPatternType, aclResourceType } from "@samsa/protocol/acl-codes";
import { TransactionLookup, type TransactionLookupOptions } from "./transaction-lookup.ts";

interface Coordinator {
  readonly listError?: number;
  /** The state of the producer's id; undefined if the list lacks it. */
  readonly state?: string;
  readonly errorOf?: (transactionalId: string) => number;
  readonly isVerified?: boolean;
}

const open = { topic: "t", partition: 0, producerId: 7, producerEpoch: 4 };
const acls = [
  { resourceType: aclResourceType.TRANSACTIONAL_ID, patternType: aclPatternType.PREFIXED, resourceName: "pay" },
];

async function verdictOf({ listError = errorCode.NONE, state, errorOf, isVerified }: Coordinator): Promise<unknown> {
  const known = { transactionalId: "x", producerId: 7, producerEpoch: 5, transactionState: state, topics: [] };
  const describe = (transactionalId: string) =>
    transactionalId === "x"
      ? { ...known, errorCode: errorCode.NONE, transactionStartTimeMs: 0 }
      : { transactionalId, errorCode: errorOf?.(transactionalId) ?? errorCode.TRANSACTIONAL_ID_NOT_FOUND };
  const call = async (_broker: number, _purpose: string, _api: unknown, request: { transactionalIds?: string[] }) =>
    request.transactionalIds === undefined
      ? { errorCode: listError, transactionStates: state === undefined ? [] : [known] }
      : { transactionStates: request.transactionalIds.map(describe), transactionVersions: [] };
  const partitions = new Map([0, 1, 2].map((index) => [index, { leader: 2, leaderEpoch: 0 }]));
  const absent = new Map(isVerified === true ? [] : [["t", new Set([0])]]);
  const options = {
    nodeId: 1,
    startedMs: 1000,
    image: () => ({ topics: { topic: () => ({ partitions }) }, security: { acls } }),
    brokers: { call },
    local: { topic: { name: "__transaction_state", leaderOf: () => 2 } },
    coordinator: { verify: async () => ({ errorCode: errorCode.NONE, absent }) },
  };
  return (await new TransactionLookup(options as unknown as TransactionLookupOptions).verdicts([open]))[0];
}

const { TRANSACTIONAL_ID_NOT_FOUND: notFound, TRANSACTIONAL_ID_AUTHORIZATION_FAILED: denied } = errorCode;
const cases: readonly (readonly [condition: string, Coordinator, verdict: string])[] = [
  ["all coordinators lack its producer", {}, "unknown"],
  ["a coordinator is loading", { listError: errorCode.COORDINATOR_LOAD_IN_PROGRESS }, "pending"],
  [
    "a broker does not know yet that it is a coordinator",
    { errorOf: (id) => (id.endsWith("-1") ? errorCode.NOT_COORDINATOR : notFound) },
    "pending",
  ],
  ["an ACL hides some ids", { errorOf: (id) => (id.startsWith("pay") ? denied : notFound) }, "pending"],
  ["an ACL hides its topic", { state: "Ongoing", isVerified: true }, "pending"],
  ["the ongoing transaction lacks its partition", { state: "Ongoing" }, "unknown"],
  ["its coordinator is committing it", { state: "PrepareCommit" }, "pending"],
  ["its coordinator is fencing the producer", { state: "PrepareEpochFence" }, "pending"],
  ["the last commit has no transaction version", { state: "CompleteCommit" }, "unknown"],
];

for (const [condition, coordinator, verdict] of cases)
  test(`a transaction is ${verdict} if ${condition}`, async () => assert.equal(await verdictOf(coordinator), verdict));
