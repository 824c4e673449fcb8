/** What ends and what remains when `samsa users remove` removes a user. */
import type { Kafka } from "@samsa/client";
import { describeServers } from "../servers/cluster-servers.ts";

/** Apache Kafka keeps a removed user's connections and delegation tokens. */
export async function endsAccessOfRemovedUsers(kafka: Kafka): Promise<boolean> {
  return (await describeServers(kafka, "any").catch(() => undefined))?.ofBroker !== undefined;
}

/** Returns sentences. What the cluster has disabled or does not show to the caller is left out. */
export async function describeRemainingAccess(kafka: Kafka, name: string): Promise<string[]> {
  const principal = `User:${name}`;
  const admin = kafka.admin();
  const [acls, tokens] = await Promise.all([
    admin.acls.list({ principal }).catch(() => []),
    admin.tokens.describe().catch(() => []),
  ]);
  const forOthers = tokens.filter(({ owner, requester }) => requester === principal && owner !== principal);
  return [
    ...(acls.length === 0
      ? []
      : [
          `${acls.length === 1 ? "1 ACL remains" : `${acls.length} ACLs remain`}: samsa acls list --principal ${principal}`,
        ]),
    ...forOthers.map(({ id, owner }) => `The delegation token ${id}, which ${name} created for ${owner}, remains.`),
    `A certificate, an OAuth token or a PLAIN password for ${principal} stays valid, and connectors keep running.`,
  ];
}
