/**
 * AlterClientQuotas (key 49): changes quotas of users, clients and addresses (KIP-546). Versions 0 and 1; 1: flexible.
 */
import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const alterClientQuotasHandler: RequestHandler = defineControllerHandler("alterClientQuotas", {
  name: "ALTER_CLIENT_QUOTAS",
  versions: { lowest: 0, highest: 1 },
  operation: "ALTER_CONFIGS",
});
