/** The quotas of users, client ids and IP addresses, as brokers enforce them. */
export type { ClientQuotasImage } from "../image/client-quotas-image.ts";
export { emptyClientQuotasImage } from "../image/client-quotas-image.ts";
export { ClientStateCache, cachedClientsMax } from "./client-state-cache.ts";
export { type EffectiveQuota, effectiveQuota, hasQuota, type QuotaClient } from "./effective-quota.ts";
export { addressQuotaKeys, clientQuotaKeys, type QuotaKey } from "./quota-keys.ts";
