/**
 * AlterClientQuotas (KIP-546): sets the quotas of users, client ids and IP addresses. Each entity succeeds or fails by
 * itself. Only actual changes are recorded.
 */
import { errorCode } from "@samsa/protocol";
import type {
  AlterClientQuotasRequest,
  AlterClientQuotasRequestEntryData as Entry,
} from "@samsa/protocol/messages/alter-client-quotas-request";
import type { AlterClientQuotasResponse } from "@samsa/protocol/messages/alter-client-quotas-response";
import { hostAddressToBytes } from "../acls/host-address.ts";
import { type ClientQuotasImage, quotaEntityKey } from "../image/client-quotas-image.ts";
import {
  type ApiError,
  type ControllerOperation,
  invalidRequestError,
  recordsPerRequestMax,
  recordsTooLargeError,
} from "../operation/control-operation.ts";
import { findDuplicates } from "../operation/duplicates.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { addressQuotaKeys, clientQuotaKeys, quotaValueError } from "./quota-keys.ts";

const entityTypes: ReadonlySet<string> = new Set(["user", "client-id", "ip"]);

export const alterClientQuotas: ControllerOperation<AlterClientQuotasRequest, AlterClientQuotasResponse> = {
  handle({ image }, request) {
    const records: MetadataRecord[] = [];
    const outcomes = new Map<string, { readonly entry: Entry; readonly error: ApiError | undefined }>();
    for (const each of request.entries) {
      const entry = { ...each, entity: oncePerType(each.entity) };
      const key = quotaEntityKey(entry.entity);
      const isRepeated = outcomes.has(key) || findDuplicates(entry.ops.map(({ key: name }) => name)).size > 0;
      const changed = isRepeated ? ignored(entry) : changeRecords(image.clientQuotas, entry);
      const isRefused = "code" in changed;
      // Not `push(...changed)`: a call cannot take a hundred thousand arguments.
      if (!isRefused) for (const record of changed) records.push(record);
      outcomes.set(key, { entry, error: isRefused ? changed : undefined });
    }
    if (records.length > recordsPerRequestMax) return { records: [], response: refuse(request, recordsTooLargeError) };
    return {
      records: request.validateOnly ? [] : records,
      response: { throttleTimeMs: 0, entries: [...outcomes.values()].map(({ entry, error }) => result(entry, error)) },
    };
  },
  refuse,
};

function refuse(request: AlterClientQuotasRequest, error: ApiError): AlterClientQuotasResponse {
  return { throttleTimeMs: 0, entries: request.entries.map((entry) => result(entry, error)) };
}

function result({ entity }: Entry, error: ApiError | undefined) {
  return { errorCode: error?.code ?? errorCode.NONE, errorMessage: error?.message ?? null, entity };
}

/** If an entity has two names of one type, the last one counts. */
function oncePerType(entity: Entry["entity"]): Entry["entity"] {
  return [...new Map(entity.map((part) => [part.entityType, part])).values()];
}

function ignored({ entity }: Entry): ApiError {
  const parts = entity.map(({ entityType, entityName }) => `${entityType}=${entityName}`);
  return invalidRequestError(`Ignoring duplicate entity ClientQuotaEntity(entries={${parts.join(", ")}})`);
}

function changeRecords(quotas: ClientQuotasImage, { entity, ops }: Entry): MetadataRecord[] | ApiError {
  const error = entityError(entity);
  if (error !== undefined) return error;
  const keys = entity.some(({ entityType }) => entityType === "ip") ? addressQuotaKeys : clientQuotaKeys;
  const current = quotas.entities.get(quotaEntityKey(entity))?.quotas;
  const records: MetadataRecord[] = [];
  for (const { key, value, remove } of ops) {
    const valueError = remove ? undefined : quotaValueError(keys, key, value);
    if (valueError !== undefined) return valueError;
    const isSo = remove ? current?.get(key) === undefined : current?.get(key) === value;
    if (isSo) continue;
    const message = { entity, key, value: remove ? 0 : value, remove };
    records.push({ type: "ClientQuotaRecord", version: 0, message });
  }
  return records;
}

function entityError(entity: Entry["entity"]): ApiError | undefined {
  if (entity.length === 0) return invalidRequestError("Invalid empty client quota entity");
  for (const { entityType, entityName } of entity) {
    if (!entityTypes.has(entityType)) return invalidRequestError(`Unhandled client quota entity type: ${entityType}`);
    if (entityName === "") return invalidRequestError(`Empty ${entityType} not supported`);
  }
  const address = entity.find(({ entityType }) => entityType === "ip");
  if (address === undefined) return undefined;
  if (entity.length > 1)
    return invalidRequestError(
      "Invalid quota entity combination, IP entity shouldnot be combined with User or ClientId",
    );
  const { entityName } = address;
  if (entityName === null || hostAddressToBytes(entityName) !== undefined) return undefined;
  return invalidRequestError(`${entityName} is not a valid IP or resolvable host.`);
}
