/** Whether this node has everything that the controllers have committed. */
import { errorByCode, errorCode } from "@samsa/protocol";
import type { QuorumAdministration } from "../controller-channel/quorum-administration.ts";
import type { MetadataImageWaiter } from "../node/joining/metadata-image-waiter.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";

const metadataTopic = "__cluster_metadata";
const describeQuorumVersion = 0;
const waitMsMax = 30_000;

/**
 * Resolves when the visible image has all metadata that was committed before the call. Rejects if no controller
 * knows what is committed, or if that takes too long.
 */
export async function waitForCommittedMetadata({
  quorum,
  partitions,
  watch,
}: {
  readonly quorum: QuorumAdministration;
  readonly partitions: HostedPartitions;
  readonly watch: MetadataImageWaiter;
}): Promise<void> {
  const requested = { topics: [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0 }] }] };
  const response = await quorum.describeQuorum(requested, { apiVersion: describeQuorumVersion });
  const partition = response.topics[0]?.partitions[0];
  const error = response.errorCode || (partition?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR);
  if (error !== errorCode.NONE)
    throw new Error(`the high watermark of the metadata log cannot be read: ${errorByCode(error).name}`);
  const lastOffset = Number(partition?.highWatermark) - 1;
  if (lastOffset < 0) throw new Error("the new leader of the metadata log does not know its high watermark yet");
  await watch.until(partitions.visible, ({ provenance }) => provenance.lastContainedOffset >= lastOffset, waitMsMax);
  if (partitions.visible.provenance.lastContainedOffset < lastOffset)
    throw new Error("this node did not catch up with the cluster's metadata log in time");
}
