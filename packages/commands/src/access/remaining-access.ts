/** What ends and what remains when `samsa users remove` deletes the last credential of a user. */
import type { Kafka } from "@samsa/client";
import { describeServers } from "../servers/cluster-servers.ts";

/** Returns sentences. What the cluster has disabled or does not show to the caller is left out. */
export async function describeRemainingAccess(kafka: Kafka, name: string): Promise<string[]> {
  const principal = `User:${name}`;
  const admin = kafka.admin();
  const [servers, acls, tokens] = await Promise.all([
    describeServers(kafka, "any").catch(() => undefined),
    admin.acls.list({ principal }).catch(() => []),
    admin.tokens.describe().catch(() => []),
  ]);
  const forOthers = tokens.filter(({ owner, requester }) => requester === principal && owner !== principal);
  return [
    servers?.ofBroker === undefined
      ? "Apache Kafka keeps the user's open connections and delegation tokens."
      : "The user's delegation tokens are deleted. Connections, sessions and SQL queries end within a minute.",
    ...(acls.length === 0
      ? []
      : [
          `${acls.length === 1 ? "1 ACL remains" : `${acls.length} ACLs remain`}: samsa acls list --principal ${principal}`,
        ]),
    ...forOthers.map(({ id, owner }) => `The delegation token ${id}, which ${name} created for ${owner}, remains.`),
    `A certificate, an OAuth token or a PLAIN password for ${principal} stays valid, and connectors keep running.`,
  ];
}
