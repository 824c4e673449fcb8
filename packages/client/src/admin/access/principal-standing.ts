/** Asks a broker whether a principal is a super user, and whether resources without ACLs are open. */
import { Deadline } from "../../cluster/deadline.ts";
import { describeServersApi, type PrincipalStanding } from "../../connections/servers-message.ts";
import type { Kafka } from "../../kafka.ts";
import { KafkaError } from "../../kafka-error.ts";

const timeoutMs = 10_000;

/** Resolves to undefined if the broker does not say, as Apache Kafka. */
export async function fetchPrincipalStanding(
  { cluster }: Kafka,
  principal: string,
): Promise<PrincipalStanding | undefined> {
  const deadline = new Deadline(cluster.world.clock, timeoutMs);
  try {
    const send = () =>
      cluster.send("any", describeServersApi, () => ({ includeServers: true, principal }), { deadline });
    const { ofBroker } = await cluster.persist("describing the cluster", deadline, send);
    return ofBroker?.standing;
  } catch (error) {
    if (KafkaError.is(error) && error.code === "UNSUPPORTED_VERSION") return undefined;
    throw error;
  }
}
