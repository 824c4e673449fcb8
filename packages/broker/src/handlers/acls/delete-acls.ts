/**
 * DeleteAcls (key 31): deletes the ACLs that match the filters. Versions 1 to 3. 1: prefixes (KIP-290); 2: flexible; 3:
 * users as resources (KIP-373).
 */
import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const deleteAclsHandler: RequestHandler = defineControllerHandler("deleteAcls", {
  name: "DELETE_ACLS",
  versions: { lowest: 1, highest: 3 },
  operation: "ALTER",
});
