/** The ongoing reassignments of partitions, with the progress of each. */
import type { Admin, TopicPartition } from "@samsa/client";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

export const listReassignments = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Describe"] }),
  async handle({ admin }) {
    const underWay = await admin.partitions.reassignments();
    const sizes = underWay.length === 0 ? new Map() : await replicaSizes(admin, underWay);
    return underWay
      .toSorted((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1))
      .map((each) => ({ ...each, ...progressOf(each, sizes.get(nameOf(each)) ?? new Map()) }));
  },
});

type Reassignment = Awaited<ReturnType<Admin["partitions"]["reassignments"]>>[number];
type SizeOnBroker = ReadonlyMap<number, number>;

const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

async function replicaSizes(
  admin: Admin,
  partitions: readonly Reassignment[],
): Promise<ReadonlyMap<string, SizeOnBroker>> {
  const sizes = new Map(partitions.map((each) => [nameOf(each), new Map<number, number>()]));
  for (const { broker, directories = [] } of await admin.logDirs.describe())
    for (const replica of directories.flatMap(({ replicas = [] }) => replicas))
      if (!replica.isFuture) sizes.get(nameOf(replica))?.set(broker, replica.sizeInBytes);
  return sizes;
}

/** Like `samsa reassign`, compares the size of each new replica with the largest one. */
function progressOf({ adding }: Reassignment, sizes: SizeOnBroker) {
  const size = Math.max(0, ...sizes.values());
  return {
    bytes: size * adding.length,
    copiedBytes: adding.reduce((sum, broker) => sum + (sizes.get(broker) ?? 0), 0),
  };
}
