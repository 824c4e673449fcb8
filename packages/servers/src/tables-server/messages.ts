/** What a node and the server of its tables send each other over the IPC channel. */
import type { RegisteredTableTopic } from "@samsa/broker";

/** Sent on request and after each change. */
export interface TableTopicsMessage {
  readonly kind: "table topics";
  /** `isExpected`: the topic had this table when the node started or the server last ended, or it was found since. */
  readonly tables: readonly (RegisteredTableTopic & { readonly isExpected: boolean })[];
}

/** The table has all records of the topic below these offsets, so retention may delete them. */
interface WrittenMessage {
  readonly kind: "table written";
  readonly topicId: string;
  /** The name of the table. */
  readonly name: string;
  readonly offsets: ReadonlyMap<number, number>;
}

/** `table topics` requests a `TableTopicsMessage`. */
export type MessageFromTablesServer = WrittenMessage | { readonly kind: "table topics" };
