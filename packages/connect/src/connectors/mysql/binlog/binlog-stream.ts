/** The events of the binlog from a position on. The connection is paused while enough of them wait. */
import ZongJi, { type BinlogEvent as LibraryEvent } from "@vlasky/zongji";
import { messageWithCauses } from "../../../connect-error.ts";
import { ConfigurationRefused } from "../../../connector/index.ts";
import { valueBytes } from "../../../connector/value-bytes.ts";
import { connectionOptions, sessionTimeouts } from "../database.ts";
import { type BinlogPosition, resetOffsetsHint } from "../position.ts";
import type { Address } from "../settings.ts";
import { type BinlogEvent, EventDecoder } from "./binlog-events.ts";
import type { CharacterSets } from "./table-map.ts";

export interface EventWithSize {
  readonly event: BinlogEvent;
  readonly bytes: number;
}

export interface EventStream {
  readonly hasWaiting: boolean;
  /** Rejects if the connection ends, or if the server no longer has the position. */
  next(): Promise<EventWithSize>;
  stop(): void;
}

export interface StreamOptions {
  readonly address: Address;
  readonly serverId: number;
  readonly characterSets: CharacterSets;
  readonly signal: AbortSignal;
}

const waitingBytesMax = 4 * 1024 * 1024;
/** The least that an event counts. */
const eventBytes = 256;
/** A packet has a status byte, and then the event's header. */
const [codeAt, bodyAt] = [5, 20];

interface Packet {
  readonly buffer: Buffer;
  readonly offset: number;
}

/** The part of mysql2's connection that is used. */
interface Connection {
  readonly _paused: boolean;
  handlePacket(packet: Packet | undefined): void;
  query(sql: string, done: (error: unknown) => void): void;
  pause(): void;
  resume(): void;
}

/** The server's codes for a position that is not in its binlog, and for a file that is not there. */
const lostPosition =
  /ER_MASTER_FATAL_ERROR_READING_BINLOG|Could not find|purged|not in the (?:master|source)'s binlog/i;

export class BinlogStream implements EventStream {
  readonly #zongji: ZongJi;
  readonly #decoder: EventDecoder;
  readonly #signal: AbortSignal;
  readonly #waiting: EventWithSize[] = [];
  #waitingBytes = 0;
  /** The packet that the library is decoding. Its events have neither their code nor their bytes. */
  #packet: Buffer = Buffer.alloc(0);
  #failure: { readonly error: unknown } | undefined;
  #isPaused = false;
  #wake = (): void => {};
  readonly #onAbort = (): void => this.#wake();

  /** Starts at `gtids` if there are any. */
  constructor({ file, pos, gtids }: BinlogPosition, { address, serverId, characterSets, signal }: StreamOptions) {
    this.#decoder = new EventDecoder(characterSets);
    this.#signal = signal;
    signal.addEventListener("abort", this.#onAbort);
    this.#zongji = new ZongJi(connectionOptions(address) as never);
    this.#zongji.on("ready", () => this.#prepare());
    this.#zongji.on("binlog", (event: LibraryEvent) => this.#receive(event));
    this.#zongji.on("error", (error: unknown) => this.#fail(error));
    this.#zongji.start({ ...(gtids === "" ? { filename: file, position: pos } : { gtidSet: gtids }), serverId });
  }

  async next(): Promise<EventWithSize> {
    for (;;) {
      this.#signal.throwIfAborted();
      const next = this.#waiting.shift();
      this.#waitingBytes -= next?.bytes ?? 0;
      if (this.#isPaused && this.#waitingBytes < waitingBytesMax / 2) {
        this.#isPaused = false;
        this.#connection?.resume();
      }
      if (next !== undefined) return next;
      if (this.#failure !== undefined) throw readable(this.#failure.error);
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  stop(): void {
    this.#signal.removeEventListener("abort", this.#onAbort);
    this.#zongji.stop();
  }

  #prepare(): void {
    const connection = this.#connection;
    if (!connection) return;
    connection.query(`SET ${sessionTimeouts}`, (error) => error && this.#fail(error));
    const handlePacket = connection.handlePacket.bind(connection);
    connection.handlePacket = (packet) => {
      if (packet && !connection._paused) this.#packet = packet.buffer.subarray(packet.offset);
      handlePacket(packet);
    };
  }

  #receive(decoded: LibraryEvent): void {
    // The library continues behind an event that it cannot decode. Its transaction must not be committed without it.
    if (this.#failure !== undefined) return;
    try {
      const body = this.#packet.subarray(bodyAt, bodyAt + decoded.size);
      const event = this.#decoder.decode(this.#packet.readUInt8(codeAt), decoded, body);
      const bytes = eventBytes + (event.type === "rows" ? valueBytes(event.changes) : 0);
      this.#waiting.push({ event, bytes });
      this.#waitingBytes += bytes;
    } catch (error) {
      this.#fail(error);
    }
    if (this.#waitingBytes >= waitingBytesMax && !this.#isPaused) {
      this.#isPaused = true;
      this.#connection?.pause();
    }
    this.#wake();
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#wake();
  }

  get #connection(): Connection | null | undefined {
    return (this.#zongji as unknown as { readonly connection?: Connection | null }).connection;
  }
}

function readable(error: unknown): unknown {
  const reason = messageWithCauses(error);
  if (!lostPosition.test(reason)) return error;
  return new ConfigurationRefused(
    `The server no longer has the changes since the last one that was read: ${reason}. ${resetOffsetsHint}`,
  );
}
