/** What a source that reads the outbox of `addToOutbox` needs from its task. */

export interface OutboxDestination {
  readonly kind: string;
  /** The name of the topic or the queue. */
  readonly topic: string;
}

/** The last row that a connector has passed. Its id tells whether a position belongs to an outbox. */
export interface OutboxPosition {
  /** A decimal number. */
  readonly position: string;
  readonly id: string;
}

/** A row of the outbox. Any program can have written it. */
export interface OutboxMessage extends OutboxDestination, OutboxPosition {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  /** JSON. */
  readonly headers: string | null;
  /** 0 without a delay. */
  readonly dueAtMs: number;
  /** Why the source has not read the row. */
  readonly refusal: string | undefined;
}

/** The reasons why rows are not delivered, by their ids. */
export type OutboxRefusals = ReadonlyMap<string, string>;

export interface OutboxScope {
  readonly topicPrefix: string;
  /** The setting `outbox.topics`. */
  readonly patterns: readonly string[];
  /** The topics of the source's own tables. */
  readonly tableTopics: () => readonly string[];
}

export interface OutboxWriter {
  /** The committed position of this connector. */
  readonly position: OutboxPosition | undefined;
  /** Those of the other connectors when the task started, by their names. They can belong to other databases. */
  readonly otherPositions: ReadonlyMap<string, OutboxPosition>;
  /** Whether rows may have this destination, as far as its name tells. */
  permits(destination: OutboxDestination, scope: OutboxScope): boolean;
  /**
   * Commits the records and the position after them in one transaction. Refused rows are left out, once `keep` has
   * resolved for them. After any other rejection than that of `keep`, the task must start again.
   */
  commit(
    messages: readonly OutboxMessage[],
    end: OutboxPosition,
    options: { readonly scope: OutboxScope; readonly keep: (refusals: OutboxRefusals) => Promise<void> },
  ): Promise<void>;
}
