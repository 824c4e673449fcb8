/**
 * Which brokers are running. Once somebody has looked at a cluster, the console keeps looking, so that it knows when a
 * broker came or went while no page was open.
 */
import { type Admin, KafkaError } from "@samsa/client";
import type { Clock } from "@samsa/env";
import { ClusterChangeTracker } from "./cluster-changes.ts";

type RegisteredBroker = Awaited<ReturnType<Admin["cluster"]["describe"]>>["brokers"][number];

const intervalMs = 2000;

const seen = new WeakMap<Admin, ClusterChangeTracker>();

/** The changes of the cluster since the first call. */
export function getClusterChangeTracker(admin: Admin, clock: Clock): ClusterChangeTracker {
  const known = seen.get(admin);
  if (known !== undefined) return known;
  const changes = new ClusterChangeTracker(clock.nowMs());
  seen.set(admin, changes);
  const look = async (): Promise<void> => {
    try {
      changes.lookAtBrokers(liveBrokerIds(await fetchRegisteredBrokers(admin)), clock.nowMs());
    } catch (error) {
      // The session has ended. After any other error, the next look may succeed.
      if (!KafkaError.is(error) || error.code === "CLOSED") return;
    }
    clock.setTimer(intervalMs, () => void look(), { background: true });
  };
  void look();
  return changes;
}

function liveBrokerIds(brokers: readonly RegisteredBroker[]): number[] {
  return brokers.filter(({ isFenced }) => !isFenced).map(({ id }) => id);
}

/** Brokers before Kafka 4.0 do not return brokers that are registered but fenced. */
async function fetchRegisteredBrokers(admin: Admin): Promise<readonly RegisteredBroker[]> {
  try {
    return (await admin.cluster.describe({ includeFenced: true })).brokers;
  } catch (error) {
    if (!KafkaError.is(error) || error.code !== "UNSUPPORTED_VERSION") throw error;
    return (await admin.cluster.describe()).brokers;
  }
}
