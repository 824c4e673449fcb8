/**
 * RestoreMetadata (Samsa's own): the parts of a backup that Kafka's APIs cannot write. It adds SCRAM credentials without
 * their passwords, and reserves a range of producer ids for the restored batches.
 *
 * Invariant: an existing credential is never replaced.
 */
import { errorCode } from "@samsa/protocol";
import type { RestoreMetadataRequest } from "@samsa/protocol/messages/restore-metadata-request";
import type { RestoreMetadataResponse } from "@samsa/protocol/messages/restore-metadata-response";
import { type ApiError, type ControlOperation, invalidRequest } from "../operation/control-operation.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { scramHashes, scramIterations } from "../users/scram.ts";

/** Leaves most of the safe integers to later producers. */
const reservedProducerIdMax = 2 ** 50;

export const restoreMetadata: ControlOperation<RestoreMetadataRequest, RestoreMetadataResponse> = {
  handle({ image }, { producerIdCount, credentials }) {
    const refused = (message: string) => ({ records: [], response: refuse(invalidRequest(message)) });
    const firstProducerId = image.nextProducerId ?? 0;
    const nextProducerId = Number(firstProducerId) + Number(producerIdCount);
    if (producerIdCount < 0 || nextProducerId > reservedProducerIdMax)
      return refused(`${producerIdCount} producer ids cannot be reserved.`);
    const records: MetadataRecord[] = [];
    for (const { name, mechanism, iterations, ...keys } of credentials) {
      const hasValidIterations = iterations >= scramIterations.min && iterations <= scramIterations.max;
      if (name === "" || !scramHashes.has(mechanism) || !hasValidIterations)
        return refused(`The credential of user ${name} is invalid.`);
      if (image.security.scramCredential(mechanism, name) !== undefined) continue;
      // Copied, because they are views of the request's buffer.
      const copies = {
        salt: Buffer.from(keys.salt),
        storedKey: Buffer.from(keys.storedKey),
        serverKey: Buffer.from(keys.serverKey),
      };
      const message = { name, mechanism, iterations, ...copies };
      records.push({ type: "UserScramCredentialRecord", version: 0, message });
    }
    if (producerIdCount > 0)
      records.push({
        type: "ProducerIdsRecord",
        version: 0,
        message: { brokerId: -1, brokerEpoch: -1, nextProducerId },
      });
    return { records, isDivisible: true, response: { errorCode: errorCode.NONE, errorMessage: null, firstProducerId } };
  },
  refuse: (_request, error) => refuse(error),
};

function refuse({ code, message }: ApiError): RestoreMetadataResponse {
  return { errorCode: code, errorMessage: message, firstProducerId: -1 };
}
