/**
 * The quota for creating and deleting partitions per second (KIP-599), enforced by the active controller.
 *
 * Newer clients get an error when they exceed it, and retry. Older clients do not know the error: their requests
 * succeed, and they are throttled afterwards.
 */
import { errorCode } from "@samsa/protocol";
import type { ApiError, ControllerState, RequestContext } from "../operation/control-operation.ts";
import { ClientStateCache } from "./client-state-cache.ts";
import { effectiveQuota, hasQuota } from "./effective-quota.ts";
import { TokenBucket } from "./token-bucket.ts";

const key = "controller_mutation_rate";
const exceeded: ApiError = {
  code: errorCode.THROTTLING_QUOTA_EXCEEDED,
  message: "The throttling quota has been exceeded.",
};

/** The quota as it applies to one request. */
export interface ControllerMutationQuota {
  /** Counts partitions to be created or deleted. Returns an error if the quota is exceeded. */
  take(partitions: number): ApiError | undefined;
  /** How long the client must wait before its next request. */
  readonly throttleTimeMs: number;
}

const unlimited: ControllerMutationQuota = { take: () => undefined, throttleTimeMs: 0 };

export class ControllerMutationQuotas {
  readonly #buckets = new ClientStateCache<TokenBucket>();

  /** `strictVersion`: the first version of the API with the error code for an exceeded quota. */
  ofRequest(
    { image, nowMs }: Pick<ControllerState, "image" | "nowMs">,
    { client, clientId, apiVersion }: RequestContext,
    strictVersion: number,
  ): ControllerMutationQuota {
    const { clientQuotas } = image;
    if (client === undefined || !hasQuota(clientQuotas, key)) return unlimited;
    const held = effectiveQuota(clientQuotas, key, { user: client.principal.name, clientId: clientId ?? "" });
    if (held === undefined) return unlimited;
    const { limit, sharedBy } = held;
    const bucket = this.#buckets.get(sharedBy, nowMs, () => new TokenBucket(limit, nowMs));
    bucket.limit = limit;
    const isStrict = apiVersion >= strictVersion;
    let throttleTimeMs = 0;
    return {
      take(partitions) {
        if (isStrict) throttleTimeMs = bucket.owesMs(nowMs);
        if (throttleTimeMs > 0 && isStrict) return exceeded;
        bucket.take(partitions, nowMs);
        if (!isStrict) throttleTimeMs = bucket.owesMs(nowMs);
        return undefined;
      },
      get throttleTimeMs() {
        return throttleTimeMs;
      },
    };
  }
}
