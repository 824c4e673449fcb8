/** The operations that ACLs allow or deny, with their protocol codes. */
import { type AclOperation, aclAllOperationsCode, aclOperation } from "@samsa/protocol/acl-codes";

/** An operation on a resource, as in ACLs. */
export type Operation = AclOperation;

export const aclOperationCodes: Readonly<Record<Operation | "ALL", number>> = {
  ALL: aclAllOperationsCode,
  ...aclOperation,
};

/** Decodes the bit field with the client's authorized operations. */
export function decodeAuthorizedOperations(bits: number): ReadonlySet<Operation> {
  const names = Object.keys(aclOperation) as Operation[];
  return new Set(names.filter((name) => (bits & (1 << aclOperation[name])) !== 0));
}
