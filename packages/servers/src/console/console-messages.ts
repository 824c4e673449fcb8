/** The messages between a node and the process that serves its console. */
import type { RemoteStorageInfo, SegmentInfo } from "@samsa/console/server";

export type NodeToConsoleMessage =
  /** Sent together with a browser's connection. `head`: the bytes already read from it, in base64. */
  | { readonly kind: "connection"; readonly head: string }
  | { readonly kind: "segments"; readonly id: number; readonly partitions: readonly PartitionSegments[] }
  | { readonly kind: "stored"; readonly id: number; readonly partitions: readonly PartitionRemoteStorageInfo[] }
  | { readonly kind: "acquired"; readonly id: number; readonly partitions: readonly AcquiredRecordCount[] };

/** The number of records that members of a share group are working on. */
export type AcquiredRecordCount = readonly [partition: number, records: number];

export type PartitionSegments = readonly [partition: number, segments: readonly SegmentInfo[]];

export type PartitionRemoteStorageInfo = readonly [partition: number, stored: RemoteStorageInfo];

export type ConsoleToNodeMessage =
  | { readonly kind: "segments" | "stored"; readonly id: number; readonly topic: string }
  | { readonly kind: "acquired"; readonly id: number; readonly group: string; readonly topic: string }
  /** Nobody is using the console. `taken`: the number of connections received so far; another one may be on its way. */
  | { readonly kind: "idle"; readonly taken: number };
