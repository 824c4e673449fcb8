/** For tests: a transaction that no coordinator knows, as old clients could leave behind. */
import { ConnectionPool } from "@samsa/client/connections";
import { createRealWorld, silentLogger } from "@samsa/env";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { buildRecordBatch } from "@samsa/protocol/records";

/** Without this setting, the broker rejects such records. */
export const noTransactionVerificationConfig = { "transaction.partition.verification.enable": "false" };
/** From version 12 on, the broker itself adds the partition to the transaction. */
const api = { request: produceRequest, response: produceResponse, highestVersion: 9 };
const timeoutMs = 10_000;
export const hangingProducerId = 4000;

/** Writes a record with that timestamp to partition 0 of the topic, and never ends the transaction. */
export async function leaveTransactionOpen(port: number, topic: string, timestamp: number): Promise<void> {
  const connections = new ConnectionPool(createRealWorld({ logger: silentLogger }), {
    clientId: "forgotten",
    connectTimeoutMs: timeoutMs,
    requestTimeoutMs: timeoutMs,
    tls: undefined,
    authenticate: undefined,
  });
  const records = buildRecordBatch({
    producerId: hangingProducerId,
    producerEpoch: 3,
    baseSequence: 0,
    isTransactional: true,
    records: [{ timestamp, key: null, value: Buffer.from("forgotten") }],
  });
  try {
    const connection = await connections.to({ host: "127.0.0.1", port });
    const response = await connection.call(api, () => ({
      transactionalId: "forgotten",
      acks: -1,
      timeoutMs,
      topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
    }));
    const code = response.responses[0]?.partitionResponses[0]?.errorCode;
    if (code !== 0) throw new Error(`the broker refuses the records: ${code}`);
  } finally {
    await connections.close();
  }
}
