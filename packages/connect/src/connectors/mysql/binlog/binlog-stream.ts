/** The events of the binlog from a position on. The connection is paused while enough of them wait. */
import type { Clock } from "@samsa/env";
import ZongJi, { type BinlogEvent as LibraryEvent } from "@vlasky/zongji";
import { messageWithCauses } from "../../../connect-error.ts";
import { ConfigurationRefused } from "../../../connector/index.ts";
import { estimateValueBytes } from "../../../connector/values/value-bytes.ts";
import { PositionExpired, PositionLost } from "../../debezium/lost-position.ts";
import { silenceMsMax, silentConnectionError } from "../../silent-connection.ts";
import { mysqlConnectionOptions, sessionTimeoutVariablesSql } from "../database.ts";
import { emptyGtidSet } from "../gtids.ts";
import { type BinlogPosition, resetOffsetsHint } from "../position.ts";
import type { MysqlAddress, MysqlServerFlavor } from "../settings.ts";
import { type BinlogEvent, BinlogEventDecoder, bodyAt, codeAt } from "./binlog-events.ts";
import type { CharacterSets } from "./character-sets.ts";
import { MysqlEventDecoder, transactionPayloadEventType } from "./mysql-events.ts";
import { unpackTransactionPayload } from "./transaction-payload.ts";

export interface SizedBinlogEvent {
  readonly event: BinlogEvent;
  readonly bytes: number;
}

export interface BinlogEventStream {
  readonly hasWaiting: boolean;
  /** Rejects if the connection ends, or if the server no longer has the position. */
  next(): Promise<SizedBinlogEvent>;
  stop(): void;
}

export interface BinlogStreamOptions {
  readonly address: MysqlAddress;
  readonly flavor: MysqlServerFlavor;
  readonly serverId: number;
  readonly characterSets: CharacterSets;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** Called for each event that is read, also within a long transaction and for heartbeats. */
  readonly onEvent?: () => void;
}

const waitingBytesMax = 4 * 1024 * 1024;
/** The least that an event counts. */
const eventBytes = 256;
/** An idle server sends an event every second, so that the reader does not wait for longer. */
const heartbeats = "@master_heartbeat_period = 1000000000, @source_heartbeat_period = 1000000000";

interface Packet {
  readonly buffer: Buffer;
  readonly offset: number;
  readonly end: number;
}

/** The library's command, which decodes a packet and emits its event. */
interface DumpCommand {
  binlogData(packet: Packet & Record<"isEOF" | "isError", () => boolean>, connection: unknown): void;
}

/** The part of mysql2's connection that is used. */
interface Connection {
  readonly _paused: boolean;
  readonly _command: DumpCommand;
  handlePacket(packet: Packet | undefined): void;
  query(sql: string, done: (error: unknown) => void): void;
  pause(): void;
  resume(): void;
}

/** The server's codes for a position that is not in its binlog, and for a file that is not there. */
const lostPosition =
  /ER_MASTER_FATAL_ERROR_READING_BINLOG|Could not find|purged|not in the (?:master|source)'s binlog|has more GTIDs|position > file size|bogus data|anonymous transaction/i;
const purgedPosition = /Could not find first log file|purged/i;

export class BinlogStream implements BinlogEventStream {
  readonly #zongji: ZongJi;
  readonly #options: BinlogStreamOptions;
  readonly #decoder: BinlogEventDecoder;
  #mysql: MysqlEventDecoder | undefined;
  readonly #waiting: SizedBinlogEvent[] = [];
  #waitingBytes = 0;
  /** The packet that the library is decoding. Its events have neither their code nor their bytes. */
  #packet: Buffer = Buffer.alloc(0);
  #isDecoding = false;
  /** The rest of a compressed transaction. The connection is paused until its end. */
  #payload: { readonly packets: AsyncIterator<Buffer, void>; readonly command: DumpCommand } | undefined;
  #failure: { readonly error: unknown } | undefined;
  #isPaused = false;
  #wake = (): void => {};
  readonly #onAbort = (): void => this.#wake();

  /** Starts at `gtids` if there are any. */
  constructor({ file, pos, gtids }: BinlogPosition, options: BinlogStreamOptions) {
    const { address, serverId, characterSets, flavor, signal } = options;
    this.#options = options;
    this.#decoder = new BinlogEventDecoder(characterSets, flavor);
    signal.addEventListener("abort", this.#onAbort);
    this.#zongji = new ZongJi(mysqlConnectionOptions(address) as never);
    this.#zongji.on("ready", () => this.#prepare());
    this.#zongji.on("binlog", (event: LibraryEvent) => this.#receive(event));
    this.#zongji.on("error", (error: unknown) => this.#fail(this.#isDecoding ? undecodable(error) : error));
    const gtidSet = gtids === emptyGtidSet ? "" : gtids;
    this.#zongji.start({ ...(gtids === "" ? { filename: file, position: pos } : { gtidSet }), serverId });
  }

  async next(): Promise<SizedBinlogEvent> {
    for (;;) {
      this.#options.signal.throwIfAborted();
      const next = this.#waiting.shift();
      this.#waitingBytes -= next?.bytes ?? 0;
      if (this.#isPaused && this.#payload === undefined && this.#waitingBytes < waitingBytesMax / 2) {
        this.#isPaused = false;
        this.#connection?.resume();
      }
      if (next !== undefined) {
        this.#options.onEvent?.();
        return next;
      }
      if (this.#waiting.length > 0) continue;
      if (this.#failure !== undefined) throw readable(this.#failure.error);
      if (this.#payload !== undefined) await this.#decompress();
      else await this.#waitForEvent();
    }
  }

  async #waitForEvent(): Promise<void> {
    const timer = this.#options.clock.setTimer(silenceMsMax, () => this.#fail(silentConnectionError("The server")));
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
    timer.cancel();
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0 || this.#payload !== undefined;
  }

  stop(): void {
    this.#options.signal.removeEventListener("abort", this.#onAbort);
    void this.#payload?.packets.return?.();
    this.#zongji.stop();
  }

  get #checksumBytes(): number {
    return (this.#zongji as unknown as { readonly useChecksum: boolean }).useChecksum ? 4 : 0;
  }

  #prepare(): void {
    const connection = this.#connection;
    if (!connection) return;
    const { flavor, characterSets } = this.#options;
    if (flavor === "mysql") this.#mysql = new MysqlEventDecoder(characterSets, this.#checksumBytes);
    connection.query(`SET ${sessionTimeoutVariablesSql(flavor)}, ${heartbeats}`, (error) => error && this.#fail(error));
    const handlePacket = connection.handlePacket.bind(connection);
    connection.handlePacket = (packet) => {
      const isEvent = packet && packet.buffer[packet.offset] === 0 && packet.end - packet.offset >= bodyAt;
      if (!isEvent || connection._paused) return handlePacket(packet);
      this.#decode(packet.buffer.subarray(packet.offset, packet.end), () => handlePacket(packet));
    };
  }

  /** `toLibrary` makes the library decode the packet, and call `#receive`. */
  #decode(packet: Buffer, toLibrary: () => void): void {
    try {
      this.#packet = this.#mysql?.mask(packet) ?? packet;
    } catch (error) {
      this.#fail(undecodable(error));
    }
    // With MariaDB, the library can also query the catalog, and such a failure is retried.
    this.#isDecoding = this.#mysql !== undefined;
    toLibrary();
    this.#isDecoding = false;
  }

  /** Decodes the next events of the compressed transaction, as many as may wait. */
  async #decompress(): Promise<void> {
    try {
      while (this.#payload !== undefined && this.#waitingBytes < waitingBytesMax && this.#failure === undefined) {
        const { packets, command } = this.#payload;
        const { value: buffer } = await packets.next();
        if (buffer === undefined) {
          this.#payload = undefined;
          return;
        }
        const packet = { buffer, offset: 0, end: buffer.length, isEOF: () => false, isError: () => false };
        this.#decode(buffer, () => command.binlogData(packet, this.#connection));
      }
    } catch (error) {
      this.#fail(undecodable(error));
    }
  }

  #receive(decoded: LibraryEvent): void {
    // The library continues behind an event that it cannot decode. Its transaction must not be committed without it.
    if (this.#failure !== undefined) return;
    try {
      for (const event of this.#eventsOf(decoded)) {
        const bytes = eventBytes + (event.type === "rows" ? estimateValueBytes(event.changes) : 0);
        this.#waiting.push({ event, bytes });
        this.#waitingBytes += bytes;
      }
    } catch (error) {
      this.#fail(undecodable(error));
    }
    if ((this.#waitingBytes >= waitingBytesMax || this.#payload !== undefined) && !this.#isPaused) {
      this.#isPaused = true;
      this.#connection?.pause();
    }
    this.#wake();
  }

  #eventsOf(decoded: LibraryEvent): readonly BinlogEvent[] {
    const code = this.#packet.readUInt8(codeAt);
    if (this.#mysql !== undefined && code !== transactionPayloadEventType)
      return this.#mysql.decode(this.#packet, decoded);
    const command = this.#connection?._command;
    if (this.#mysql === undefined || command === undefined) return [this.#decoder.decode(this.#packet, decoded)];
    const body = this.#packet.subarray(bodyAt, bodyAt + decoded.size);
    this.#payload = { packets: unpackTransactionPayload(body, decoded.nextPosition, this.#checksumBytes), command };
    return [];
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#wake();
  }

  get #connection(): Connection | null | undefined {
    return (this.#zongji as unknown as { readonly connection?: Connection | null }).connection;
  }
}

const undecodable = (error: unknown): ConfigurationRefused =>
  new ConfigurationRefused(`An event of the binlog cannot be decoded: ${messageWithCauses(error)} ${resetOffsetsHint}`);

function readable(error: unknown): unknown {
  if (ConfigurationRefused.is(error)) return error;
  const reason = messageWithCauses(error);
  if (!lostPosition.test(reason)) return error;
  const message = `The server no longer has the changes since the last one that was read: ${reason}. ${resetOffsetsHint}`;
  return purgedPosition.test(reason) ? new PositionExpired(message) : new PositionLost(message);
}
