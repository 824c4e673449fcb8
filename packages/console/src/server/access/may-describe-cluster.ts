/** Pages that refresh themselves check this first, because the brokers log each refused request as a denial. */
import type { Kafka } from "@samsa/client";
import { hasClusterPermission } from "@samsa/client/internals";

/** Returns true if the cluster cannot tell, so that the request itself decides. */
export function mayDescribeCluster(kafka: Kafka): Promise<boolean> {
  return hasClusterPermission(kafka, "DESCRIBE").catch(() => true);
}
