/** The disk usage of each topic on all brokers, including its replicas. */
import { KafkaError } from "@samsa/client";
import { Type } from "typebox";
import { mayDescribeCluster } from "../../access/may-describe-cluster.ts";
import { errorMessageOf } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";
import { describeDisks } from "../../topics/disks.ts";

export const readTopicSizes = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  async handle({ admin, kafka }) {
    if (!(await mayDescribeCluster(kafka)))
      throw new KafkaError("CLUSTER_AUTHORIZATION_FAILED", "The user needs DESCRIBE on the cluster");
    const bytes = new Map<string, number>();
    const brokers = await describeDisks(admin);
    const directories = brokers.flatMap((broker) => broker.directories ?? []);
    for (const { topic, sizeInBytes } of directories.flatMap(({ replicas = [] }) => replicas))
      bytes.set(topic, (bytes.get(topic) ?? 0) + sizeInBytes);
    /** Brokers whose log directories could not be described. */
    const missing = [...brokers, ...directories].flatMap(({ error }) =>
      error === undefined ? [] : [errorMessageOf(error)],
    );
    const responded = new Set(brokers.flatMap(({ broker, error }) => (error === undefined ? [broker] : [])));
    const absent = new Set<number>();
    const partial: string[] = [];
    // A broker that is down is not queried at all, and its copies are in no sum.
    for (const { name, partitions } of await admin.topics.list()) {
      const missed = partitions.flatMap(({ replicas }) => replicas.filter((id) => !responded.has(id)));
      for (const id of missed) absent.add(id);
      if (missed.length > 0) partial.push(name);
    }
    return {
      topics: Array.from(bytes, ([name, size]) => ({ name, bytes: size })),
      missing,
      /** Brokers whose copies are not counted. */
      absent: [...absent].toSorted((a, b) => a - b),
      /** Topics with copies that are not counted. */
      partial,
    };
  },
});
