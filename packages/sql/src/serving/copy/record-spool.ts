/**
 * Keeps the Kafka records of a large COPY or TRUNCATE in a *spool*, a temporary file of blocks, until their commit. An
 * index from the hashes of keys to blocks finds single records without reading the whole file.
 */
import type { World } from "@samsa/env";
import type { RecordToInsert } from "../writes/insert-values.ts";
import { hashOfKey, KeyIndex } from "./key-index.ts";
import { Spool } from "./spool.ts";

export interface SpooledRecord<Bytes extends Uint8Array = Buffer> extends Pick<RecordToInsert, "timestamp"> {
  /** The line of the input that an error about the record names. */
  readonly line: number;
  readonly key: Bytes | null;
  readonly value: Bytes | null;
}

/** The line and the timestamp as doubles, and the lengths of the key and the value. -1 stands for none. */
const headBytes = 24;
const noKey = Buffer.alloc(0);

export class RecordSpool extends Spool {
  count = 0;
  readonly #indexFile: Spool;
  readonly #createEmpty: () => RecordSpool;
  /** Built at its first use, after which no record may be added. */
  #index: Promise<KeyIndex> | undefined;

  constructor(world: World, directory: string) {
    super(world, directory);
    this.#indexFile = new Spool(world, directory);
    this.#createEmpty = () => new RecordSpool(world, directory);
  }

  async add(records: readonly SpooledRecord<Uint8Array>[]): Promise<void> {
    const sizes = records.map(({ key, value }) => headBytes + (key?.length ?? 0) + (value?.length ?? 0));
    const bytes = Buffer.allocUnsafe(sizes.reduce((sum, size) => sum + size, 0));
    let at = 0;
    for (const { line, timestamp = Number.NaN, key, value } of records) {
      at = bytes.writeDoubleLE(timestamp, bytes.writeDoubleLE(line, at));
      for (const part of [key, value]) {
        at = bytes.writeInt32LE(part?.length ?? -1, at);
        if (part !== null) bytes.set(part, at);
        at += part?.length ?? 0;
      }
    }
    this.count += records.length;
    await this.append(bytes);
  }

  /** Returns another spool, with what `convert` makes of each batch. */
  async map(convert: (batch: SpooledRecord[]) => Promise<readonly SpooledRecord<Uint8Array>[]>): Promise<RecordSpool> {
    await using stack = new AsyncDisposableStack();
    const result = stack.use(this.#createEmpty());
    for await (const batch of this.batches()) await result.add(await convert(batch));
    stack.move();
    return result;
  }

  /** Yields the records with these keys in their order, and reads only their blocks. The ids are in Latin-1. */
  async *find(ids: ReadonlyMap<string, unknown>): AsyncGenerator<SpooledRecord[], void, undefined> {
    const hashes = new Set(Array.from(ids.keys(), (id) => hashOfKey(Buffer.from(id, "latin1"))));
    for await (const batch of this.withHashes(hashes))
      yield batch.filter(({ key }) => ids.has(key?.toString("latin1") ?? ""));
  }

  async *withHashes(hashes: ReadonlySet<number>): AsyncGenerator<SpooledRecord[], void, undefined> {
    for await (const batch of this.batches(await (await this.index()).blocksWith(hashes)))
      yield batch.filter(({ key }) => hashes.has(hashOfKey(key ?? noKey)));
  }

  index(): Promise<KeyIndex> {
    this.#index ??= new KeyIndex(this.#indexFile).build(this.#keys(), this.count);
    return this.#index;
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([super[Symbol.asyncDispose](), this.#indexFile[Symbol.asyncDispose]()]);
  }

  async *#keys(): AsyncGenerator<Buffer[], void, undefined> {
    for await (const batch of this.batches()) yield batch.map(({ key }) => key ?? noKey);
  }

  /** Yields the records of each block as one batch. */
  async *batches(only?: ReadonlySet<number>): AsyncGenerator<SpooledRecord[], void, undefined> {
    for await (const block of this.blocks(only)) {
      const records: SpooledRecord[] = [];
      let at = 0;
      const readPart = (): Buffer | null => {
        const length = block.readInt32LE(at);
        at += 4 + Math.max(length, 0);
        return length === -1 ? null : block.subarray(at - length, at);
      };
      while (at < block.length) {
        const [line, timestamp] = [block.readDoubleLE(at), block.readDoubleLE(at + 8)];
        at += 16;
        records.push({
          line,
          timestamp: Number.isNaN(timestamp) ? undefined : timestamp,
          key: readPart(),
          value: readPart(),
        });
      }
      yield records;
    }
  }
}
