/** The log directories of the nodes, and the free space on their volumes. */
import { coreOfBroker, directoryOfNode, nodeOfBroker } from "@samsa/metadata/node-brokers";
import { Type } from "typebox";
import { errorMessageOf } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";
import { describeDisks } from "../../topics/disks.ts";

export interface NodeDirectory {
  readonly node: number;
  readonly path: string;
  readonly isCordoned: boolean;
  readonly replicas: number;
  readonly replicaBytes: number;
  /** Null for brokers before Kafka 3.3, which do not return it. */
  readonly volume: { readonly totalBytes: number; readonly usableBytes: number } | null;
}

export const describeDirectories = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Describe"] }),
  async handle({ admin }) {
    const brokers = await describeDisks(admin);
    const found = brokers.flatMap(({ directories = [] }) => directories);
    return {
      directories: directoriesOfNodes(brokers),
      /** Brokers and directories that do not respond. */
      missing: [...brokers, ...found].flatMap(({ error }) => (error === undefined ? [] : [errorMessageOf(error)])),
    };
  },
});

/** The directory of a further core is inside one of its node, and counts for that one. */
export function directoriesOfNodes(brokers: Awaited<ReturnType<typeof describeDisks>>): NodeDirectory[] {
  const merged = new Map<string, NodeDirectory>();
  for (const { broker, directories = [] } of brokers.toSorted((a, b) => a.broker - b.broker))
    for (const { path: own, replicas, totalBytes, usableBytes, isCordoned } of directories) {
      if (replicas === undefined) continue;
      const [node, path] = [nodeOfBroker(broker), coreOfBroker(broker) === 1 ? own : directoryOfNode(own)];
      const volume = totalBytes < 0 ? null : { totalBytes, usableBytes };
      const known = merged.get(`${node} ${path}`) ?? { node, path, isCordoned, volume, replicas: 0, replicaBytes: 0 };
      merged.set(`${node} ${path}`, {
        ...known,
        replicas: known.replicas + replicas.length,
        replicaBytes: replicas.reduce((sum, { sizeInBytes }) => sum + sizeInBytes, known.replicaBytes),
      });
    }
  return [...merged.values()];
}
