/**
 * Evaluates the cluster's ACLs for the authors of queries in the same way as its brokers. The authors are not connected
 * when their permissions are checked, and no broker reports the permissions of another user.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { type AclDecision, aclFromNames, decideByAcls } from "@samsa/metadata/acls";
import { AclIndex } from "@samsa/metadata/image";
import { type AclOperation, aclPermissionType, aclResourceType, aclWildcard } from "@samsa/protocol/acl-codes";
import type { AclLoader, StatementAuthor, TopicAccess } from "@samsa/sql";

const allowsAllKey = "allow.everyone.if.no.acl.found";

export const loadAcls: AclLoader = async (kafka) => {
  // Hosted clusters may refuse to describe their users. That must not suspend the check of ACLs.
  const [authorize, users] = await Promise.all([
    loadTopicAcls(kafka),
    kafka
      .admin()
      .users.describe()
      .catch(() => undefined),
  ]);
  return (author, use, groups) =>
    author.isScramUser && users?.every(({ name }) => `User:${name}` !== author.principal)
      ? `${author.principal}, the author of the query, has been removed.`
      : authorize(author, use, groups);
};

const loadTopicAcls: AclLoader = async (kafka) => {
  let rules: AclIndex;
  let mayAllowAll: boolean;
  try {
    const acls = await kafka.admin().acls.list();
    rules = AclIndex.empty.withChanges({ added: acls.map(aclFromNames) });
    mayAllowAll = await hasKeyThatAllowsAll(kafka);
  } catch (error) {
    if (KafkaError.is(error) && error.code === "SECURITY_DISABLED") return () => undefined;
    if (KafkaError.is(error) && error.code === "CLUSTER_AUTHORIZATION_FAILED") return () => cannotRead;
    throw error;
  }
  const refusalOf = (principal: string, groups: readonly string[], author: StatementAuthor, use: TopicAccess) => {
    for (const [topic, operation] of requestedIn(use)) {
      // The author's IP address is no longer known, so a permission for any host is sufficient.
      const query = { principal, groups: new Set(groups), operation, resourceType: "TOPIC" } as const;
      const about = rules.covering(aclResourceType.TOPIC, topic).flat();
      const hosts = [...new Set([aclWildcard, ...about.map(({ host }) => host)])];
      const decisions = hosts.map((host) => {
        const asMember = decideByAcls(rules, { ...query, groups: new Set(author.groups), host }, topic);
        const isDenied = asMember.acl?.permissionType === aclPermissionType.DENY;
        return isDenied ? asMember : decideByAcls(rules, { ...query, host }, topic);
      });
      if (!decisions.some((decision) => isEnough(decision, author, mayAllowAll)))
        return `${principal} has no permission to ${operation} the topic ${topic}.`;
    }
    return undefined;
  };
  return (author, use, groups = []) => {
    const { principal, group } = author;
    if (group === undefined) return refusalOf(principal, groups, author, use);
    // A DENY for the author stops the query, too.
    return refusalOf(group, [], author, use) ?? refusalOf(principal, [group], author, use);
  };
};

const cannotRead =
  "The SQL server cannot check the permissions of the query's author: its own user needs DESCRIBE and DESCRIBE_CONFIGS on the cluster.";

function isEnough({ isAllowed }: AclDecision, { beyondRules }: StatementAuthor, mayAllowAll: boolean): boolean {
  if (beyondRules === "super user") return true;
  return isAllowed ?? (beyondRules === "no rule" && mayAllowAll);
}

function requestedIn({ reads, writes }: TopicAccess): (readonly [string, AclOperation])[] {
  return [...reads.map((topic) => [topic, "READ"] as const), ...writes.map((topic) => [topic, "WRITE"] as const)];
}

/** Brokers do not report the value of this key, only that it is set. */
async function hasKeyThatAllowsAll(kafka: Kafka): Promise<boolean> {
  const admin = kafka.admin();
  const [broker] = (await admin.cluster.describe()).brokers;
  const [described] = await admin.configs.describe([{ type: "broker", name: String(broker?.id) }], {
    keys: [allowsAllKey],
  });
  if (described?.error !== undefined) throw described.error;
  return described?.configs.some(({ value }) => value?.toLowerCase() !== "false") ?? false;
}
