/**
 * The objects in the store, format version 1. Each is an envelope:
 *
 *     CRC-32 of the rest (4 bytes) | format version (2) | length of the header (4) | header as JSON | body
 *
 * Later versions keep the first six bytes, so that this one can refuse them by name.
 *
 * Invariant: a fence is smaller than any other journal object, so a listing distinguishes them.
 */
import { crc32 } from "node:zlib";

const formatVersion = 1;
const envelopeBytes = 10;

/** The store or the directory must not be used. The message states why, for an operator. */
export class DisklessError extends Error {
  override readonly name = "DisklessError";
}

/** Paths are relative to the directory. Files have ids, because they are renamed while they are open. */
export type FileChange =
  | readonly [kind: "mkdir", path: string]
  | readonly [kind: "create", path: string, fileId: number]
  | readonly [kind: "write", fileId: number, position: number, length: number]
  | readonly [kind: "truncate", fileId: number, size: number]
  | readonly [kind: "rename", from: string, to: string]
  | readonly [kind: "remove", path: string];

/** The body has the bytes of the writes, in order. */
export interface FileChangesHeader {
  readonly kind: "changes";
  readonly number: number;
  /** The number of the previous object with changes; 0 for the first. Only fences are in between. */
  readonly previous: number;
  /** The number of the writer's fence. */
  readonly fence: number;
  /** The name of the checkpoint that a restore begins with; null before the first one. */
  readonly checkpoint: string | null;
  readonly changes: readonly FileChange[];
}

export type JournalObjectHeader = FileChangesHeader | { readonly kind: "fence" };

/** A range of a file that is in a pack. */
export type FileExtent = readonly [position: number, length: number, pack: string, positionInPack: number];

export interface CheckpointFile {
  readonly path: string;
  readonly id: number;
  readonly size: number;
  /** In the order of their positions. A file that was removed during the checkpoint may lack some. */
  readonly extents: readonly FileExtent[];
}

/** The directory after the journal object `number`. Packs may also contain later writes, which a replay repeats. */
export interface CheckpointHeader {
  readonly kind: "checkpoint";
  readonly name: string;
  readonly number: number;
  readonly directories: readonly string[];
  readonly files: readonly CheckpointFile[];
  /** The sizes of the packs' bodies, by name. */
  readonly packs: Readonly<Record<string, number>>;
}

export interface PackObjectHeader {
  readonly kind: "pack";
  readonly name: string;
}

type Header = JournalObjectHeader | CheckpointHeader | PackObjectHeader;

export interface DecodedStoreObject<Kind extends Header> {
  readonly header: Kind;
  readonly body: Buffer;
  readonly sizeInBytes: number;
}

export function encodeStoreObject(header: Header, body: readonly Buffer[] = []): Buffer {
  const text = Buffer.from(JSON.stringify(header));
  const bytes = Buffer.concat([Buffer.alloc(envelopeBytes), text, ...body]);
  bytes.writeUInt16BE(formatVersion, 4);
  bytes.writeUInt32BE(text.length, 6);
  bytes.writeUInt32BE(crc32(bytes.subarray(4)), 0);
  return bytes;
}

/** Returns undefined if the checksum is wrong. Throws `DisklessError` for another version. `location` is for messages. */
export function decodeStoreObject(bytes: Buffer, location: string): DecodedStoreObject<Header> | undefined {
  if (bytes.length < envelopeBytes || bytes.readUInt32BE(0) !== crc32(bytes.subarray(4))) return undefined;
  const version = bytes.readUInt16BE(4);
  if (version !== formatVersion)
    throw new DisklessError(
      `${location} has format version ${version}, and this release reads version ${formatVersion}. Use the release that wrote it, or a later one.`,
    );
  const bodyStart = envelopeBytes + bytes.readUInt32BE(6);
  const header = JSON.parse(bytes.toString("utf8", envelopeBytes, bodyStart)) as Header;
  return { header, body: bytes.subarray(bodyStart), sizeInBytes: bytes.length };
}

/** Not empty, because an object that has lost its content must not pass for a fence. */
export const fenceObjectContent: Buffer = encodeStoreObject({ kind: "fence" });

const padded = (number: number): string => String(number).padStart(16, "0");

export const journalFolder = "journal/";
/** Has the packs and the checkpoints. */
export const packFolder = "packs/";
export const probeFolder = "probes/";

export const journalObjectKey = (number: number): string => journalFolder + padded(number);

/** The name of a pack or a checkpoint. No two writers have the same fence, so a name is never reused. */
export const packObjectName = (fence: number, sequence: number): string => `${padded(fence)}-${padded(sequence)}`;

/** Returns undefined for a name that `packObjectName` has not made. */
export function parsePackObjectName(name: string): { readonly fence: number; readonly sequence: number } | undefined {
  const match = /^(\d{16})-(\d{16})$/.exec(name);
  return match === null ? undefined : { fence: Number(match[1]), sequence: Number(match[2]) };
}
