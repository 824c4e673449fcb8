/** Requests the list of sidecar servers from the brokers of a Samsa cluster. */
import { type Kafka, KafkaError } from "@samsa/client";
import { type BrokerServersReport, describeServersApi, type ServerDescription } from "@samsa/client/connections";
import { Deadline } from "@samsa/client/internals";
import { formatAddress } from "../terminal/readable.ts";

export interface SidecarOnBroker extends ServerDescription {
  readonly brokerId: number;
}

export interface BrokerWithSidecars {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  /** Undefined for a broker of Apache Kafka, and for one that does not respond. */
  readonly servers: readonly SidecarOnBroker[] | undefined;
  readonly error?: KafkaError;
}

const firstBrokerMsMax = 30_000;
/** A broker that is down must not delay a command for long. */
const otherBrokerMsMax = 3000;

/** `ofBroker` is undefined if the broker is Apache Kafka's. Rejects with the client's error. */
export async function describeServers(
  kafka: Kafka,
  target: "any" | { readonly broker: number },
  timeoutMs = firstBrokerMsMax,
) {
  const { cluster } = kafka;
  const deadline = new Deadline(cluster.world.clock, timeoutMs);
  const send = () => cluster.send(target, describeServersApi, () => ({ includeServers: true }), { deadline });
  return target === "any" ? cluster.persist("describing the cluster", deadline, send) : send();
}

/**
 * Returns all brokers with their servers. The first broker's response is enough if `isEnough` returns true; the other
 * brokers are then missing.
 */
export async function describeBrokersWithSidecars(
  kafka: Kafka,
  isEnough: (first: BrokerServersReport | undefined) => boolean = () => false,
  timeoutMs?: number,
): Promise<{ readonly clusterId: string; readonly brokers: readonly BrokerWithSidecars[] }> {
  const { clusterId, brokers: all, ofBroker: first } = await describeServers(kafka, "any", timeoutMs);
  const chosen = isEnough(first) ? all.filter(({ brokerId }) => brokerId === first?.brokerId) : all;
  const brokers = chosen.map(async ({ brokerId: id, host, port }): Promise<BrokerWithSidecars> => {
    try {
      const own =
        id === first?.brokerId ? first : (await describeServers(kafka, { broker: id }, otherBrokerMsMax)).ofBroker;
      const servers = own?.servers.map((server) => ({
        ...server,
        brokerId: id,
        url: server.url && urlAt(server.url, host),
      }));
      return { id, host, port, servers };
    } catch (error) {
      if (!KafkaError.is(error)) throw error;
      return { id, host, port, servers: undefined, error };
    }
  });
  return { clusterId, brokers: (await Promise.all(brokers)).toSorted((one, other) => one.id - other.id) };
}

/** A server that listens on all addresses is at the host under which this client knows its broker. */
export function urlAt(url: string, host: string): string {
  return url.replace(/(?<=:\/\/)(?:0\.0\.0\.0|\[::\]):(\d+)/, (_, port: string) =>
    formatAddress({ host, port: Number(port) }),
  );
}
