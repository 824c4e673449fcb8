/** The schema of an access rule (ACL), with Kafka's names. */
import { type AclOperation, type AclResourceType, aclOperation, aclResourceType } from "@samsa/protocol/acl-codes";
import { Type } from "typebox";

/** Longer names are refused by the brokers. */
const nameMax = 1000;
const name = Type.String({ minLength: 1, maxLength: nameMax });

const oneOf = <const Name extends string>(names: readonly Name[]) =>
  Type.Unsafe<Name>(Type.Union(names.map((each) => Type.Literal(each))));

export const aclResourceSchema = {
  resourceType: oneOf(Object.keys(aclResourceType) as AclResourceType[]),
  resourceName: name,
};
export const aclOperationSchema = oneOf(Object.keys(aclOperation) as AclOperation[]);
/** For example `User:shop`. */
export const principalSchema = Type.String({ pattern: "^[^:]+:.", maxLength: nameMax });

export const aclSchema = Type.Object({
  ...aclResourceSchema,
  patternType: oneOf(["LITERAL", "PREFIXED"]),
  principal: principalSchema,
  host: name,
  operation: Type.Union([Type.Literal("ALL"), aclOperationSchema]),
  permissionType: oneOf(["ALLOW", "DENY"]),
});

/** More than a form has. */
const rulesMax = 100;
export const aclListSchema = Type.Array(aclSchema, { minItems: 1, maxItems: rulesMax });
