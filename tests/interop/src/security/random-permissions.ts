/** Random ACLs and authorization requests, similar enough that most of them match. */
import { createSimulation } from "@samsa/env/simulated";
import type { Acl } from "@samsa/metadata/image";
import {
  type AclOperation,
  type AclResourceType,
  aclAllOperationsCode,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
} from "@samsa/protocol/acl-codes";
import type {
  AuthorizationQuery,
  RecordedAclDecisions,
} from "../../../../packages/broker/src/authorization/recorded-decisions.ts";

const aclsMax = 40;
const operations = Object.keys(aclOperation) as AclOperation[];
const resourceTypes = Object.keys(aclResourceType) as AclResourceType[];
const users = ["User:a", "User:b", "User:a:b", "Group:a"];
const hosts = ["10.0.0.1", "10.0.0.2", "0:0:0:0:0:0:0:1"];
/**
 * No name starts with `*` or with a character that sorts before it, except for groups. With such names Kafka ignores
 * some ACLs for `*`, and a request about others may never return.
 */
const names = ["a", "ab", "abc", "abd", "b", "ba", "hard", "hardcode", "+", "-a", "kafka-cluster", "ä", "😀b", "😀"];

export function* randomPermissions(
  seed: number,
  { clusters, questions }: { readonly clusters: number; readonly questions: number },
): IterableIterator<RecordedAclDecisions> {
  const { random } = createSimulation({ seed }).world("permissions");
  const oneOf = <Item>(items: readonly Item[]): Item => items[random.integer(items.length)] as Item;
  const happens = (share: number) => random.integer(100) < share;

  const acl = (denied: number): Acl => ({
    resourceType: aclResourceType[oneOf(resourceTypes)],
    resourceName: happens(15) ? "*" : oneOf(names),
    patternType: happens(40) ? aclPatternType.PREFIXED : aclPatternType.LITERAL,
    principal: happens(25) ? "User:*" : oneOf(users),
    host: happens(70) ? "*" : oneOf(hosts),
    operation: happens(15) ? aclAllOperationsCode : aclOperation[oneOf(operations)],
    permissionType: happens(denied) ? aclPermissionType.DENY : aclPermissionType.ALLOW,
  });

  const query = (acls: readonly Acl[]): AuthorizationQuery => {
    // Most requests are about a resource with an ACL, because random ones would rarely match.
    const near = acls.length > 0 && happens(70) ? oneOf(acls) : undefined;
    const [type = "", ...name] = oneOf(users).split(":");
    const resourceType = resourceTypes.find((each) => aclResourceType[each] === near?.resourceType);
    const operation = happens(50) ? operations.find((each) => aclOperation[each] === near?.operation) : undefined;
    const resourceName = near === undefined || happens(30) ? oneOf(names) : near.resourceName;
    return [
      type,
      name.join(":"),
      oneOf(hosts),
      operation ?? oneOf(operations),
      resourceType ?? oneOf(resourceTypes),
      happens(15) ? null : happens(20) ? `${oneOf(names)}${oneOf(names)}` : resourceName,
    ];
  };

  for (let cluster = 0; cluster < clusters; cluster++) {
    const denied = oneOf([0, 10, 30, 60]);
    const made = Array.from({ length: random.integer(aclsMax) }, () => acl(denied));
    const acls = [...new Map(made.map((each) => [JSON.stringify(each), each])).values()];
    yield {
      settings: {
        ...(happens(20) ? { "super.users": ` ${oneOf(users)};${oneOf(users)}; ` } : {}),
        ...(happens(40) ? { "allow.everyone.if.no.acl.found": oneOf(["true", "TRUE ", "false", "yes"]) } : {}),
      },
      acls,
      questions: Array.from({ length: questions }, () => query(acls)),
    };
  }
}
