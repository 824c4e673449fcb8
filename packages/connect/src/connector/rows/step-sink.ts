/** A sink that can write a step of a view in one transaction. */
import type { OpenSink } from "../connector.ts";

/** Takes the stored offsets by partition, calls the sink's `write`, and returns the offsets to store. */
export type StepWork = (stored: ReadonlyMap<number, number>) => Promise<ReadonlyMap<number, number>>;

export interface StepSink extends OpenSink {
  /**
   * Commits all writes of `work` together. One that is refused leaves the others intact. Returns false at once if
   * another task writes a step of the topic. Rejects with RecordRefused if the commit is refused.
   */
  writeStep?(view: { readonly topic: string; readonly topicId: string }, work: StepWork): Promise<boolean>;
}
