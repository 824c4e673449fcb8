/**
 * RestoreMetadata (Samsa's own): the parts of a backup that Kafka's APIs cannot write. It adds SCRAM credentials without
 * their passwords, and raises the next producer id above those of the restored batches.
 *
 * Invariant: an existing credential is never replaced.
 */
import { errorCode } from "@samsa/protocol";
import type { RestoreMetadataRequest } from "@samsa/protocol/messages/restore-metadata-request";
import type { RestoreMetadataResponse } from "@samsa/protocol/messages/restore-metadata-response";
import { type ApiError, type ControllerOperation, invalidRequestError } from "../operation/control-operation.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { scramHashes, scramIterationRange } from "../users/scram.ts";

/** Leaves most of the safe integers to later producers. */
const reservedProducerIdMax = 2 ** 50;

export const restoreMetadata: ControllerOperation<RestoreMetadataRequest, RestoreMetadataResponse> = {
  handle({ image }, { nextProducerIdMin: nextProducerId, credentials }) {
    const refused = (message: string) => ({ records: [], response: refuse(invalidRequestError(message)) });
    const previousNextProducerId = image.nextProducerId ?? 0;
    if (nextProducerId > reservedProducerIdMax)
      return refused(`The producer id ${nextProducerId} is above the maximum of ${reservedProducerIdMax}.`);
    const records: MetadataRecord[] = [];
    for (const { name, mechanism, iterations, ...keys } of credentials) {
      const hasValidIterations = iterations >= scramIterationRange.min && iterations <= scramIterationRange.max;
      if (name === "" || !scramHashes.has(mechanism) || !hasValidIterations)
        return refused(`The SCRAM credential of user ${name} has an invalid name, mechanism or iteration count.`);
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
    if (nextProducerId > previousNextProducerId)
      records.push({
        type: "ProducerIdsRecord",
        version: 0,
        message: { brokerId: -1, brokerEpoch: -1, nextProducerId },
      });
    return {
      records,
      isDivisible: true,
      response: { errorCode: errorCode.NONE, errorMessage: null, previousNextProducerId },
    };
  },
  refuse: (_request, error) => refuse(error),
};

function refuse({ code, message }: ApiError): RestoreMetadataResponse {
  return { errorCode: code, errorMessage: message, previousNextProducerId: -1 };
}
