/** The messages between a node and the process that serves its console. */
import type { Voucher } from "@samsa/client/connections";
import type { SegmentInside, StoredInside } from "@samsa/console/server";

/** Passed to the process as an argument, in JSON. */
export interface PageSettings {
  /** Where the process connects to the cluster. */
  readonly bootstrapServers: string;
  /** Users log in, each with their own credentials. */
  readonly signsIn: boolean;
  /** Connections to the cluster use TLS. The node then sends its certificate. */
  readonly isEncrypted: boolean;
  /** The console is served over HTTPS with the node's certificate. */
  readonly isHttps: boolean;
  readonly allowedHosts: readonly string[];
  readonly isReadOnly: boolean;
  /** The address of the schema registry beside the node, if there is one. */
  readonly registry?: string | undefined;
  /** The address of the Connect worker beside the node, if there is one. */
  readonly connect?: string | undefined;
  /** The catalog of the tables beside the node, if it has one: its address for this process, and for other programs. */
  readonly tables?: { readonly url: string; readonly address: string } | undefined;
  /** After this time without visitors the process reports that it is idle. */
  readonly idleMs: number;
}

export type ToPage =
  /** The first message. Secrets are sent here, because every user of the machine can read a process's arguments. */
  | { readonly kind: "voucher"; readonly voucher: Voucher | undefined }
  /** Sent together with a browser's connection. `head`: the bytes already read from it, in base64. */
  | { readonly kind: "connection"; readonly head: string }
  | { readonly kind: "segments"; readonly id: number; readonly partitions: readonly PartitionSegments[] }
  | { readonly kind: "stored"; readonly id: number; readonly partitions: readonly StoredPartition[] }
  | { readonly kind: "acquired"; readonly id: number; readonly partitions: readonly AcquiredRecords[] };

/** The number of records that members of a share group are working on. */
export type AcquiredRecords = readonly [partition: number, records: number];

export type PartitionSegments = readonly [partition: number, segments: readonly SegmentInside[]];

export type StoredPartition = readonly [partition: number, stored: StoredInside];

export type ToNode =
  /** The process accepts connections from now on. */
  | { readonly kind: "ready" }
  | { readonly kind: "segments" | "stored"; readonly id: number; readonly topic: string }
  | { readonly kind: "acquired"; readonly id: number; readonly group: string; readonly topic: string }
  /** Nobody is using the console. `taken`: the number of connections received so far; another one may be on its way. */
  | { readonly kind: "idle"; readonly taken: number };
