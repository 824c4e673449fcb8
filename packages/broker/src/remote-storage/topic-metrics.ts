/** The metrics of a topic's remote storage, for all its partitions that this node leads. */
export class RemoteTopicMetrics {
  copyRequests = 0;
  copyErrors = 0;
  copyBytes = 0;
  /** Closed segments that are not copied yet. */
  lagSegments = 0;
  lagBytes = 0;
  /** The size of the copied segments. */
  sizeInBytes = 0;
}
