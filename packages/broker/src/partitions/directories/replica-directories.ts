/**
 * Reports to the controller in which of this node's log directories replicas are, where the metadata differs
 * (AssignReplicasToDirs, KIP-858). When the node starts without one of its directories, it learns from this which logs
 * it must not create again in another one.
 *
 * Invariants: reports nothing before the broker is registered; `assign` also resolves when the controller refuses some
 * or all replicas, which is logged.
 */
import type { Logger } from "@samsa/env";
import type { ControllerRequests } from "@samsa/metadata";
import { errorByCode, errorCode } from "@samsa/protocol";
import type { AssignReplicasToDirsResponse } from "@samsa/protocol/messages/assign-replicas-to-dirs-response";

const assignVersion = 0;
/** Kafka's limit, which keeps a request well below the controller's maximum request size. */
const replicasPerRequestMax = 2250;

export interface ReplicaDirectory {
  readonly topicId: string;
  readonly index: number;
  readonly directoryId: string;
}

interface Registered {
  readonly controller: ControllerRequests;
  readonly brokerEpoch: number;
}

export class ReplicaDirectoryReporter {
  readonly #nodeId: number;
  readonly #logger: Logger;
  #registered: Registered | undefined;

  constructor(options: { nodeId: number; logger: Logger }) {
    this.#nodeId = options.nodeId;
    this.#logger = options.logger;
  }

  /** Whether new partitions are reported at once. */
  get isRegistered(): boolean {
    return this.#registered !== undefined;
  }

  /** The broker is registered: from now on the controller accepts reports. */
  register(registered: Registered): void {
    this.#registered = registered;
  }

  async assign(replicas: readonly ReplicaDirectory[]): Promise<void> {
    const registered = this.#registered;
    if (registered === undefined) return;
    const requests: Promise<void>[] = [];
    for (let from = 0; from < replicas.length; from += replicasPerRequestMax) {
      requests.push(this.#assignSome(registered, replicas.slice(from, from + replicasPerRequestMax)));
    }
    await Promise.all(requests);
  }

  /** One log line for each error, however many replicas it affects. */
  async #assignSome(registered: Registered, replicas: readonly ReplicaDirectory[]): Promise<void> {
    const response = await this.#report(registered, replicas);
    for (const [code, refused] of refusedReplicas(response, replicas)) {
      this.#logger.warn("The log directories of partitions could not be reported to the controller", {
        error: errorByCode(code).name,
        partitions: refused.length,
        first: refused[0],
      });
    }
  }

  /** Whether the controller accepts that the replica is in that directory, or is about to be. */
  async agrees(replica: ReplicaDirectory): Promise<boolean> {
    if (this.#registered === undefined) return false;
    const response = await this.#report(this.#registered, [replica]);
    const [partition] = response.directories[0]?.topics[0]?.partitions ?? [];
    const code = response.errorCode === errorCode.NONE ? partition?.errorCode : response.errorCode;
    if (code === errorCode.NONE) return true;
    const error = code === undefined ? undefined : errorByCode(code).name;
    this.#logger.warn("The controller rejected the new log directory of a replica", { ...replica, error });
    return false;
  }

  #report({ controller, brokerEpoch }: Registered, replicas: readonly ReplicaDirectory[]) {
    const request = { brokerId: this.#nodeId, brokerEpoch, directories: byDirectory(replicas) };
    return controller.assignReplicasToDirs(request, { apiVersion: assignVersion });
  }
}

/** The refused replicas, as `<topic id>-<partition>`, by error code. */
function refusedReplicas(
  response: AssignReplicasToDirsResponse,
  replicas: readonly ReplicaDirectory[],
): ReadonlyMap<number, readonly string[]> {
  const refused = new Map<number, string[]>();
  const note = (code: number, topicId: string, index: number): void => {
    if (code === errorCode.NONE) return;
    const names = refused.get(code) ?? [];
    names.push(`${topicId}-${index}`);
    refused.set(code, names);
  };
  for (const { topicId, index } of replicas) note(response.errorCode, topicId, index);
  for (const { topicId, partitions } of response.directories.flatMap(({ topics }) => topics)) {
    for (const partition of partitions) note(partition.errorCode, topicId, partition.partitionIndex);
  }
  return refused;
}

function byDirectory(replicas: readonly ReplicaDirectory[]) {
  const directories = new Map<string, Map<string, { partitionIndex: number }[]>>();
  for (const { directoryId, topicId, index } of replicas) {
    const topics = directories.get(directoryId) ?? new Map<string, { partitionIndex: number }[]>();
    const partitions = topics.get(topicId) ?? [];
    partitions.push({ partitionIndex: index });
    directories.set(directoryId, topics.set(topicId, partitions));
  }
  return Array.from(directories, ([id, topics]) => ({
    id,
    topics: Array.from(topics, ([topicId, partitions]) => ({ topicId, partitions })),
  }));
}
