/** The quotas of users, client ids and IP addresses, as brokers enforce them. */
export type { ClientQuotasImage } from "../image/client-quotas-image.ts";
export { emptyClientQuotas } from "../image/client-quotas-image.ts";
export { type HeldQuota, heldQuota, isLimited, type QuotaClient } from "./held-quota.ts";
export { addressQuotaKeys, clientQuotaKeys, type QuotaKey } from "./quota-keys.ts";
export { namesMax, RecentNames } from "./recent-names.ts";
