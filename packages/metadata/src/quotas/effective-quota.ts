/**
 * Finds the quota that applies to a client: the most specific one, from its user and client id to the default for all
 * client ids.
 */
import { type ClientQuotasImage, quotaEntityKey } from "../image/client-quotas-image.ts";
import type { QuotaKey } from "./quota-keys.ts";

export interface QuotaClient {
  readonly user: string;
  readonly clientId: string;
}

export interface EffectiveQuota {
  readonly limit: number;
  /** Clients with the same value share the quota. A default quota applies to each name separately. */
  readonly sharedBy: string;
}

/** Returns undefined if no quota applies. */
export function effectiveQuota(
  quotas: ClientQuotasImage,
  key: QuotaKey,
  client: QuotaClient,
): EffectiveQuota | undefined {
  const { user, clientId } = client;
  const limitOf = (entity: { readonly user?: string | null; readonly "client-id"?: string | null }) => {
    const parts = Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName }));
    return quotas.entities.get(quotaEntityKey(parts))?.quotas.get(key);
  };
  const shared = (limit: number | undefined, ...names: readonly (string | null)[]) =>
    limit === undefined ? undefined : { limit, sharedBy: JSON.stringify(names) };
  return (
    shared(limitOf({ user, "client-id": clientId }) ?? limitOf({ user, "client-id": null }), user, clientId) ??
    shared(limitOf({ user }), user) ??
    shared(
      limitOf({ user: null, "client-id": clientId }) ?? limitOf({ user: null, "client-id": null }),
      user,
      clientId,
    ) ??
    shared(limitOf({ user: null }), user) ??
    shared(limitOf({ "client-id": clientId }) ?? limitOf({ "client-id": null }), null, clientId)
  );
}

/** Whether this quota is set for any entity. */
export function hasQuota(quotas: ClientQuotasImage, key: QuotaKey): boolean {
  for (const entity of quotas.entities.values()) if (entity.quotas.has(key)) return true;
  return false;
}
