/**
 * RestoreMetadata (Samsa's own): the parts of a backup that Kafka's APIs cannot write. It adds SCRAM credentials without
 * their passwords, and raises the next producer id above those of the restored batches. It also deletes and opens the
 * topics of an unfinished restore, because a broker that hangs may forward such a request during a later attempt. A
 * promotion opens standby topics with it.
 *
 * Invariants: an existing credential is never replaced; a topic that is open to clients is never changed or deleted.
 */
import { configResourceType, errorCode } from "@samsa/protocol";
import type { RestoreMetadataRequest } from "@samsa/protocol/messages/restore-metadata-request";
import type { RestoreMetadataResponse } from "@samsa/protocol/messages/restore-metadata-response";
import { retentionResumeKey, unfinishedRestoreKey } from "../configuration/keys/backup-keys.ts";
import { standbySourceKey } from "../configuration/keys/standby-keys.ts";
import { configRecord } from "../image/configurations-image.ts";
import {
  type ApiError,
  type ControllerOperation,
  type ControllerState,
  invalidRequestError,
} from "../operation/control-operation.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { scramHashes, scramIterationRange } from "../users/scram.ts";

/** Leaves most of the safe integers to later producers. */
const reservedProducerIdMax = 2 ** 50;

export const restoreMetadata: ControllerOperation<RestoreMetadataRequest, RestoreMetadataResponse> = {
  handle(state, request) {
    const { image } = state;
    const { nextProducerIdMin: nextProducerId, credentials } = request;
    const refused = (message: string) => ({ records: [], response: refuse(invalidRequestError(message)) });
    const previousNextProducerId = image.nextProducerId ?? 0;
    if (nextProducerId > reservedProducerIdMax)
      return refused(`The producer id ${nextProducerId} is above the maximum of ${reservedProducerIdMax}.`);
    const records = topicRecords(state, request);
    if (typeof records === "string") return refused(records);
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
      // One batch opens at least 5,000 topics. A topic's retention is paused before it is opened.
      isDivisible: true,
      response: { errorCode: errorCode.NONE, errorMessage: null, previousNextProducerId },
    };
  },
  refuse: (_request, error) => refuse(error),
};

/** Returns the records that open and delete topics, or the reason why none is changed. */
function topicRecords(
  { image, config }: ControllerState,
  { topicsToOpen, topicIdsToDelete }: RestoreMetadataRequest,
): MetadataRecord[] | string {
  const type = configResourceType.topic;
  const has = (name: string, key: string) => Boolean(image.configurations.properties(type, name).get(key));
  const records: MetadataRecord[] = [];
  for (const { topicId, retentionResumeMs } of topicsToOpen) {
    const name = image.topics.topicById(topicId)?.name;
    if (name === undefined) return "A topic was deleted or replaced during the restore, perhaps by a second restore.";
    const closingKeys = [unfinishedRestoreKey, standbySourceKey].filter((key) => has(name, key));
    if (closingKeys.length === 0) continue;
    if (retentionResumeMs > 0) records.push(configRecord(type, name, retentionResumeKey, String(retentionResumeMs)));
    for (const key of closingKeys) records.push(configRecord(type, name, key, null));
  }
  for (const topicId of new Set(topicIdsToDelete)) {
    const name = image.topics.topicById(topicId)?.name;
    if (name === undefined) continue;
    if (!has(name, unfinishedRestoreKey))
      return `Another restore has finished meanwhile, and ${name} is open to clients.`;
    if (!config.deleteTopicEnable)
      return "Topic deletion is disabled. Set delete.topic.enable=true on the controllers, then repeat the restore.";
    records.push({ type: "RemoveTopicRecord", version: 0, message: { topicId } });
  }
  return records;
}

function refuse({ code, message }: ApiError): RestoreMetadataResponse {
  return { errorCode: code, errorMessage: message, previousNextProducerId: -1 };
}
