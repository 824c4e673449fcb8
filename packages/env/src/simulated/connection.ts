/**
 * One end of a simulated connection.
 *
 * Like the kernel, it sends data at once while the peer has room for it (at most `windowBytes` unread) and otherwise
 * queues it; a closed end responds to further data with a reset. Like `node:net`, when the peer has finished sending,
 * it sends what is queued and closes; a paused end notices nothing.
 */
import assert from "node:assert";
import { FileSystemError } from "../file-system.ts";
import type { BufferOrFileRange, Connection, ConnectionOwner } from "../network.ts";
import { SimulatedFileRange } from "./file-range.ts";
import type { SimulatedInternet } from "./internet.ts";
import { networkError } from "./network-error.ts";
import type { NetworkHost } from "./network-host.ts";
import { type PipeEvent, SimulatedPipe } from "./pipe.ts";
import type { HostProcess } from "./timeline.ts";

type Done = (error: Error | undefined) => void;

interface QueuedPart {
  readonly bytes: BufferOrFileRange;
  left: number;
  readonly done: Done | undefined;
}

const segmentBytesMax = 65_536;
/** The delay between the kernel accepting data and the callback. */
const sentUs = 5;

export interface SocketAddresses {
  readonly localAddress: string;
  readonly localPort: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
}

export class SimulatedConnection implements Connection {
  readonly id: number;
  readonly localAddress: string;
  readonly localPort: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly sendsRanges = true;
  queuedBytes = 0;
  sentBytes = 0;
  /** The other end; undefined while connecting. */
  peer: SimulatedConnection | undefined;
  readonly #internet: SimulatedInternet;
  readonly #host: NetworkHost;
  readonly #process: HostProcess;
  readonly #outgoing: SimulatedPipe;
  #owner: ConnectionOwner | undefined;
  #state: "connecting" | "open" | "closed" = "connecting";
  #paused = false;
  #reading = false;
  #ending = false;
  #queue: QueuedPart[] = [];
  /** Bytes sent that the peer has not read yet. */
  #unreadBytes = 0;
  /** Bytes read here that were not acknowledged to the peer yet. */
  #unofferedBytes = 0;
  #waitsForRoom = false;
  #arrived: PipeEvent[] = [];
  #lastSentUs = 0;
  /** At the end that accepted the connection: the round trip of the latest request, which its responses end. */
  #servedRoundTrip: number | undefined;

  constructor(
    internet: SimulatedInternet,
    ends: { from: NetworkHost; process: HostProcess; to: NetworkHost },
    addresses: SocketAddresses,
  ) {
    const { from: host, process, to } = ends;
    this.#internet = internet;
    this.#host = host;
    this.#process = process;
    this.id = ++host.connectionCount;
    this.localAddress = addresses.localAddress;
    this.localPort = addresses.localPort;
    this.remoteAddress = addresses.remoteAddress;
    this.remotePort = addresses.remotePort;
    this.#outgoing = new SimulatedPipe(internet, { from: host, to }, addresses, {
      arrived: (item) => this.#reached(to, item),
      lost: (code) => this.fail(code),
    });
    host.ends.add(this);
  }

  own(owner: ConnectionOwner): void {
    this.#owner = owner;
  }

  get remoteHost(): string {
    return this.#outgoing.to.name;
  }

  requestOpen(): void {
    this.#process.counter.costs.connectionsOpened++;
    this.#outgoing.send({ kind: "open", roundTrip: this.#process.counter.nextRoundTrip });
  }

  confirmOpen(roundTrip: number): void {
    this.#servedRoundTrip = roundTrip;
    this.#outgoing.send({ kind: "open", roundTrip });
  }

  /** From now on, nothing arrives in either direction. */
  forget(): void {
    this.#outgoing.forget();
    if (this.peer !== undefined) this.peer.#outgoing.forget();
  }

  open(): void {
    if (this.#state !== "connecting") return;
    this.#state = "open";
    this.#owner?.opened?.(this);
    this.#pump();
    this.#read();
  }

  /** An item has arrived at the other host. */
  #reached(to: NetworkHost, item: PipeEvent): void {
    if (this.peer !== undefined) this.peer.receive(item);
    else if (item.kind === "open") this.#internet.accept(this, this.#host, to, item.roundTrip);
  }

  #countArrival(item: PipeEvent): void {
    const { counter } = this.#process;
    if (item.kind === "data") counter.countBytes("networkBytes", item.bytes.length);
    else if (item.kind !== "open") return;
    if (this.#servedRoundTrip === undefined) counter.endRoundTrip(item.roundTrip);
    else this.#servedRoundTrip = item.roundTrip;
  }

  receive(item: PipeEvent): void {
    this.#countArrival(item);
    if (this.#state === "closed") {
      if (item.kind === "data") this.#outgoing.send({ kind: "reset", code: "ECONNRESET" });
    } else if (item.kind === "open") this.open();
    else if (item.kind === "acknowledge") this.#makeRoom(item.bytes);
    else if (item.kind === "reset") this.#receiveReset(item);
    else {
      this.#arrived.push(item);
      this.#read();
    }
  }

  #receiveReset(item: PipeEvent & { kind: "reset" }): void {
    // A reset discards unread data, and a paused reader does not notice it.
    if (this.#paused && this.#state === "open") this.#arrived = [item];
    else this.fail(item.code);
  }

  #makeRoom(bytes: number): void {
    this.#unreadBytes -= bytes;
    this.#pump();
  }

  #read(): void {
    if (this.#reading || this.#state !== "open" || this.#internet.timeline.isFrozen(this.#process)) return;
    this.#reading = true;
    let readBytes = 0;
    while (!this.#paused && this.#isOpen) {
      const [item] = this.#arrived;
      if (item === undefined) break;
      if (item.kind === "data") readBytes += this.#fill(item);
      else {
        this.#arrived.shift();
        if (item.kind === "reset") this.fail(item.code);
        else this.end();
      }
    }
    this.#reading = false;
    if (readBytes > 0) this.#acknowledge(readBytes);
  }

  get #isOpen(): boolean {
    return this.#state === "open";
  }

  /** Copies as many bytes as fit into one of the owner's buffers. */
  #fill(item: PipeEvent & { kind: "data" }): number {
    const { bytes } = item;
    const buffer = this.#owner?.buffer();
    assert(buffer !== undefined && buffer.length > 0, "the receive buffer must not be empty");
    this.#process.counter.countBuffer(buffer.length);
    const length = bytes.copy(buffer);
    if (length === bytes.length) this.#arrived.shift();
    else this.#arrived[0] = { ...item, bytes: bytes.subarray(length) };
    this.#owner?.received(length);
    return length;
  }

  /**
   * Reports free space to the peer, without an event if the peer does not wait for it. As in TCP, small amounts are not
   * reported while more is to come, so that the peer does not send tiny segments.
   */
  #acknowledge(bytes: number): void {
    const peer = this.peer;
    if (peer === undefined || !this.#isOpen) return;
    this.#unofferedBytes += bytes;
    const offered = this.#unofferedBytes;
    const isAll = offered === peer.#unreadBytes;
    if (peer.#queue.length === 0) peer.#unreadBytes -= offered;
    else if (isAll || offered >= this.#internet.conditions.windowBytes / 2) {
      this.#outgoing.send({ kind: "acknowledge", bytes: offered });
    } else return;
    this.#unofferedBytes = 0;
  }

  write(parts: readonly BufferOrFileRange[], done?: Done): void {
    const { timeline } = this.#internet;
    timeline.trace.text("write");
    if (this.#arrived.some((item) => item.kind === "reset")) this.fail("EPIPE");
    if (this.#state === "closed" || this.#ending) {
      this.#schedule("write failed", 0, () => done?.(networkError("EPIPE", "write")));
      return;
    }
    const last = parts.length - 1;
    for (const [index, bytes] of parts.entries()) this.#enqueue(bytes, index === last ? done : undefined);
    if (last < 0) this.#enqueue(Buffer.alloc(0), done);
    this.#pump();
  }

  #enqueue(bytes: BufferOrFileRange, done: Done | undefined): void {
    if (!(bytes instanceof SimulatedFileRange)) this.#process.counter.countBuffer(bytes.length);
    this.#queue.push({ bytes, left: bytes.length, done });
    this.queuedBytes += bytes.length;
  }

  #pump(): void {
    if (this.#state !== "open") return;
    const dones: Done[] = [];
    let sent = false;
    while (this.#queue.length > 0) {
      const room = Math.min(segmentBytesMax, this.#internet.conditions.windowBytes - this.#unreadBytes);
      if (room <= 0) {
        if (!this.#waitsForRoom) this.#internet.timeline.count("network-backpressure");
        this.#waitsForRoom = true;
        break;
      }
      this.#waitsForRoom = false;
      const segment = this.#takeSegment(room, dones);
      if (Error.isError(segment)) {
        this.#schedule("sent", sentUs, () => this.#notifySent(dones));
        this.destroy(segment);
        return;
      }
      sent = true;
      this.#unreadBytes += segment.length;
      if (segment.length > 0) this.#sendData(segment);
    }
    if (sent) this.#schedule("sent", sentUs, () => this.#notifySent(dones));
    if (this.#ending && this.#queue.length === 0) {
      this.#outgoing.send({ kind: "end" });
      this.#close(undefined);
    }
  }

  #sendData(bytes: Buffer): void {
    const { counter } = this.#process;
    counter.countBytes("networkBytes", bytes.length);
    this.#outgoing.send({ kind: "data", bytes, roundTrip: this.#servedRoundTrip ?? counter.nextRoundTrip });
  }

  /** Removes and returns a copy of the next bytes in the queue, at most `room`; or the error of a file. */
  #takeSegment(room: number, dones: Done[]): Buffer | FileSystemError {
    const pieces: Buffer[] = [];
    let left = room;
    let finished = 0;
    for (const part of this.#queue) {
      const from = part.bytes.length - part.left;
      const length = Math.min(part.left, left);
      const piece = pieceOf(part.bytes, from, from + length);
      if (Error.isError(piece)) {
        this.#queue.splice(0, finished);
        return piece;
      }
      pieces.push(piece);
      part.left -= length;
      left -= length;
      if (part.left > 0) break;
      finished++;
      if (part.done !== undefined) dones.push(part.done);
      if (left === 0) break;
    }
    this.#queue.splice(0, finished);
    this.queuedBytes -= room - left;
    this.sentBytes += room - left;
    return Buffer.concat(pieces);
  }

  #notifySent(dones: readonly Done[]): void {
    for (const done of dones) done(undefined);
    if (this.#queue.length === 0) this.#owner?.drained?.();
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    this.thawed();
  }

  /** Continues reading after the process was frozen. */
  thawed(): void {
    if (this.#arrived.length > 0) this.#schedule("resume", 0, () => this.#read());
  }

  end(): void {
    if (this.#ending || this.#state === "closed") return;
    this.#ending = true;
    this.#pump();
  }

  destroy(error?: Error): void {
    if (this.#state === "closed") return;
    const unread = this.#arrived.some((item) => item.kind === "data");
    this.#outgoing.send(unread ? { kind: "reset", code: "ECONNRESET" } : { kind: "end" });
    this.#close(error);
  }

  /** The host's process has ended: the kernel resets the connection, or the whole machine is off. */
  abandon(response: "reset" | "silence"): void {
    this.#host.ends.delete(this);
    if (response === "reset" && this.#state !== "closed") this.#outgoing.send({ kind: "reset", code: "ECONNRESET" });
    this.#state = "closed";
    this.#owner = undefined;
    this.#queue = [];
    this.#arrived = [];
    this.queuedBytes = 0;
  }

  /** Closes the connection because of an error. */
  fail(code: string): void {
    if (this.#state !== "closed") this.#close(networkError(code, this.#state === "connecting" ? "connect" : "read"));
  }

  #close(error: Error | undefined): void {
    this.#state = "closed";
    this.#arrived = [];
    this.queuedBytes = 0;
    const queued = this.#queue;
    this.#queue = [];
    const afterSentUs = Math.max(0, this.#lastSentUs - this.#internet.timeline.nowUs);
    this.#schedule("closed", afterSentUs, () => {
      for (const { done } of queued) done?.(error ?? networkError("ECANCELED", "write"));
      const owner = this.#owner;
      this.#owner = undefined;
      this.#host.ends.delete(this);
      owner?.closed(error);
    });
  }

  #schedule(kind: string, delayUs: number, run: () => void): void {
    const { timeline } = this.#internet;
    this.#lastSentUs = Math.max(this.#lastSentUs, timeline.nowUs + delayUs);
    timeline.schedule(this.#process, kind, delayUs, run);
  }
}

function pieceOf(part: BufferOrFileRange, from: number, to: number): Buffer | FileSystemError {
  if (!(part instanceof SimulatedFileRange)) return (part as Buffer).subarray(from, to);
  try {
    return part.take(from, to);
  } catch (error) {
    if (error instanceof FileSystemError) return error;
    throw error;
  }
}
