/** A source cluster, and a target cluster with a worker, for the tests of the mirror. */
import { Kafka, silentLogger } from "@samsa/client";
import type { StringMap } from "../storage/configurations.ts";
import { openTestWorker, type TestWorker } from "./open-worker.ts";

/** The settings of a mirror that copies every change at once. */
export const fastMirrorSettings: StringMap = {
  "connector.class": "mirror",
  "refresh.topics.interval.seconds": "0",
  "sync.topic.configs.interval.seconds": "0",
  "sync.topic.acls.interval.seconds": "0",
  "refresh.groups.interval.seconds": "0",
  "emit.checkpoints.interval.seconds": "0",
  "sync.group.offsets.interval.seconds": "0",
};

interface RunningNode {
  readonly bootstrapServers: string;
  stop(): Promise<void>;
}

export interface MirrorTestClusters extends AsyncDisposable {
  readonly sourceNode: RunningNode;
  readonly source: Kafka;
  readonly target: TestWorker;
  /** Creates or changes a mirror. */
  mirror(name: string, settings: StringMap, initialState?: "STOPPED"): Promise<void>;
}

export async function openMirrorTestClusters(startNode: () => Promise<RunningNode>): Promise<MirrorTestClusters> {
  const [sourceNode, targetNode] = await Promise.all([startNode(), startNode()]);
  const source = new Kafka({ brokers: sourceNode.bootstrapServers, logger: silentLogger });
  const target = await openTestWorker(targetNode.bootstrapServers);
  return {
    sourceNode,
    source,
    target,
    async mirror(name, settings, initialState) {
      const config = {
        ...fastMirrorSettings,
        "source.cluster.bootstrap.servers": sourceNode.bootstrapServers,
        ...settings,
      };
      await target.worker.configure(name, config, { initialState });
    },
    async [Symbol.asyncDispose]() {
      await target[Symbol.asyncDispose]();
      await source.close();
      await Promise.all([sourceNode.stop(), targetNode.stop()]);
    },
  };
}
