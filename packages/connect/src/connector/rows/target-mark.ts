/** Lets the worker notice that the target of a sink has lost acknowledged writes. It is not public. */
import type { OpenSink } from "../index.ts";

/** The state of a target. A field is missing if the target or its user cannot tell. */
export interface TargetMark {
  /** 0 if the target does not exist. It grows if a successor takes over on purpose, as at a rollover. */
  readonly generation?: number;
  /** Changes if the target is replaced. */
  readonly id?: string | undefined;
  /** How many batches the writer has written. The target stores it together with its rows. */
  readonly batches?: number;
}

/** A target is what can be lost as a whole: a database, an index or a collection. */
export interface TargetMarks {
  /** The sink adds the targets that it writes to, and the worker clears them after each batch. */
  readonly written: Set<string>;
  /** Adds to the batches of the writer, which names a connector and a partition, and returns the resulting mark. */
  advance(target: string, writer: string, batches: 0 | 1): Promise<TargetMark>;
  /** Whether the sink has replaced the target with this id on purpose. */
  hasReplaced?(target: string, id: string): Promise<boolean>;
  /** Returns what has happened, in a sentence. */
  describeLoss(target: string): string;
}

export type MarkingSink = OpenSink & { readonly targetMarks?: TargetMarks };
