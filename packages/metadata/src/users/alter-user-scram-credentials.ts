/**
 * AlterUserScramCredentials (KIP-554): changes SCRAM credentials. Each user succeeds or fails by itself.
 *
 * Invariant: the password and its salted form can only be recovered from the record by guessing.
 */
import { errorCode } from "@samsa/protocol";
import type {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsRequestScramCredentialUpsertion as Upsertion,
} from "@samsa/protocol/messages/alter-user-scram-credentials-request";
import type { AlterUserScramCredentialsResponse } from "@samsa/protocol/messages/alter-user-scram-credentials-response";
import type { SecurityImage } from "../image/security-image.ts";
import type { ApiError, ControllerOperation } from "../operation/control-operation.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { deriveScramKeys, scramHashes, scramIterationRange, scramMechanismsOf } from "./scram.ts";

type Request = AlterUserScramCredentialsRequest;
type Response = AlterUserScramCredentialsResponse;

const twice: ApiError = {
  code: errorCode.DUPLICATE_RESOURCE,
  message: "A user credential cannot be altered twice in the same request",
};

export const alterUserScramCredentials: ControllerOperation<Request, Response> = {
  handle({ image }, request) {
    const outcomes = new Map<string, ApiError | MetadataRecord>();
    const changes = [
      ...request.deletions.map(({ name, mechanism }) => ({
        name,
        change: () => deletion(image.security, name, mechanism),
      })),
      ...request.upsertions.map((upsertion) => ({ name: upsertion.name, change: () => credential(upsertion) })),
    ];
    for (const { name, change } of changes) outcomes.set(name, outcomes.has(name) ? twice : change());
    const records = [...outcomes.values()]
      .filter((outcome) => "type" in outcome)
      .flatMap((record) => [...tokenRemovals(image.security, record), record]);
    return { records, response: response([...outcomes].map(([name, outcome]) => result(name, outcome))) };
  },
  refuse: (request, error) =>
    response(
      [...new Set([...request.deletions, ...request.upsertions].map(({ name }) => name))].map((name) =>
        result(name, error),
      ),
    ),
};

/** Unlike in Apache Kafka, a user's delegation tokens are deleted with the last credential. */
function tokenRemovals(security: SecurityImage, { type, message }: MetadataRecord): MetadataRecord[] {
  if (type !== "RemoveUserScramCredentialRecord" || scramMechanismsOf(security, message.name).length > 1) return [];
  return [...security.delegationTokens.values()]
    .filter(({ owner }) => owner === `User:${message.name}`)
    .map(({ tokenId }) => ({ type: "RemoveDelegationTokenRecord", version: 0, message: { tokenId } }));
}

function response(results: Response["results"]): Response {
  return { throttleTimeMs: 0, results };
}

function result(user: string, outcome: ApiError | MetadataRecord): Response["results"][number] {
  if ("type" in outcome) return { user, errorCode: errorCode.NONE, errorMessage: null };
  return { user, errorCode: outcome.code, errorMessage: outcome.message };
}

function deletion(security: SecurityImage, name: string, mechanism: number): ApiError | MetadataRecord {
  const error = impossible(name, mechanism);
  if (error !== undefined) return error;
  if (security.scramCredential(mechanism, name) === undefined)
    return { code: errorCode.RESOURCE_NOT_FOUND, message: "Attempt to delete a user credential that does not exist" };
  return { type: "RemoveUserScramCredentialRecord", version: 0, message: { name, mechanism } };
}

function credential({ name, mechanism, salt, saltedPassword, iterations }: Upsertion): ApiError | MetadataRecord {
  const hash = scramHashes.get(mechanism);
  const error = impossible(name, mechanism);
  if (hash === undefined || error !== undefined) return error ?? unknownMechanism;
  const refuse = (message: string) => ({ code: errorCode.UNACCEPTABLE_CREDENTIAL, message });
  if (iterations < scramIterationRange.min) return refuse("Too few iterations");
  if (iterations > scramIterationRange.max) return refuse("Too many iterations");
  // Java's HMAC does not accept an empty key.
  if (saltedPassword.length === 0) return { code: errorCode.UNKNOWN_SERVER_ERROR, message: "Empty key" };
  const message = { name, mechanism, salt: Buffer.from(salt), ...deriveScramKeys(hash, saltedPassword), iterations };
  return { type: "UserScramCredentialRecord", version: 0, message };
}

const unknownMechanism: ApiError = {
  code: errorCode.UNSUPPORTED_SASL_MECHANISM,
  message: "Unknown SCRAM mechanism",
};

function impossible(name: string, mechanism: number): ApiError | undefined {
  if (name === "") return { code: errorCode.UNACCEPTABLE_CREDENTIAL, message: "Username must not be empty" };
  return scramHashes.has(mechanism) ? undefined : unknownMechanism;
}
