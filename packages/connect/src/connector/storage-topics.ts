/** A part of the context of sources that is not public. */
export interface StorageTopicsContext {
  /** The topics in which the worker stores its connectors, their offsets and their states. */
  readonly storageTopics?: readonly string[];
}
