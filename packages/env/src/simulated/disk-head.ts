/**
 * The head of a spinning disk. Moving it takes time, so that the order of accesses matters. A block's position on the
 * disk is its position in its file, as if all files started at the same position.
 */
import type { FileInode } from "./disk-node.ts";

export interface DiskSeekTime {
  /** The rotational latency before any block but the next one. */
  readonly turnUs: number;
  /** The seek time per megabyte of distance. */
  readonly usPerMegabyte: number;
}

/** Byte positions. */
export interface DiskHeadMovement {
  readonly from: number;
  readonly to: number;
  readonly leavesUs: number;
  readonly arrivesUs: number;
}

const megabyte = 1_048_576;

export class SimulatedDiskHead {
  way: DiskHeadMovement = { from: 0, to: 0, leavesUs: 0, arrivesUs: 0 };
  #file: FileInode | undefined;
  #position = 0;

  /** Moves the head across a part of a file, and returns the delay until it gets there. */
  move(
    file: FileInode,
    part: { readonly from: number; readonly to: number },
    nowUs: number,
    seek: DiskSeekTime,
  ): number {
    const before = this.#position;
    const isNext = file === this.#file && part.from === before;
    const distance = Math.abs(part.from - before) / megabyte;
    const takesUs = isNext ? 0 : seek.turnUs + Math.round(distance * seek.usPerMegabyte);
    this.#file = file;
    this.#position = part.to;
    this.way = { from: before, to: part.from, leavesUs: nowUs, arrivesUs: nowUs + takesUs };
    return takesUs;
  }
}
