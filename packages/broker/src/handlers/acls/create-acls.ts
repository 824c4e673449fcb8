/**
 * CreateAcls (key 30): adds ACLs. Versions 1 to 3. 1: prefixes (KIP-290); 2: flexible; 3: users as resources (KIP-373).
 */
import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const createAclsHandler: RequestHandler = defineControllerHandler("createAcls", {
  name: "CREATE_ACLS",
  versions: { lowest: 1, highest: 3 },
  operation: "ALTER",
});
