/**
 * Decodes the messages of PostgreSQL's plug-in `pgoutput`, protocol version 1 with values as text
 * (postgresql.org/docs/current/protocol-logicalrep-message-formats.html).
 */

export interface RelationColumn {
  readonly isKey: boolean;
  readonly name: string;
  readonly typeId: number;
  /** -1 if the type has no modifier. */
  readonly typeModifier: number;
}

export interface PgoutputRelation {
  readonly id: number;
  readonly schema: string;
  readonly table: string;
  /** The replica identity at the time of the change. With `key` and `index`, `isKey` marks its columns. */
  readonly identity: "key" | "index" | "full" | "nothing";
  readonly columns: readonly RelationColumn[];
}

/** Undefined stands for a large value that the statement did not change, and which PostgreSQL therefore leaves out. */
export type PgoutputTuple = readonly (string | null | undefined)[];

export type PgoutputChange =
  | { readonly type: "insert"; readonly relationId: number; readonly after: PgoutputTuple }
  | {
      readonly type: "update";
      readonly relationId: number;
      /** The whole old row with REPLICA IDENTITY FULL; only the key if it has changed; undefined otherwise. */
      readonly before: PgoutputTuple | undefined;
      readonly after: PgoutputTuple;
    }
  | { readonly type: "delete"; readonly relationId: number; readonly before: PgoutputTuple };

export type PgoutputMessage =
  | PgoutputChange
  | {
      readonly type: "begin";
      /** The position of the transaction's commit. */
      readonly commitLsn: bigint;
      readonly committedUs: bigint;
      readonly transactionId: number;
    }
  | { readonly type: "commit"; readonly endLsn: bigint }
  | { readonly type: "relation"; readonly relation: PgoutputRelation }
  | { readonly type: "truncate"; readonly relationIds: readonly number[] }
  /** Type, origin and logical messages, which change no rows. */
  | { readonly type: "other" };

/** Microseconds from 1970 to 2000, where PostgreSQL's clock begins. */
export const postgresEpochUs = 946_684_800_000_000n;

const letter = (text: string): number => text.charCodeAt(0);
const [begin, commit, relation, insert, update, remove, truncate] = [..."BCRIUDT"].map(letter);
const harmless: ReadonlySet<number> = new Set([..."YOM"].map(letter));
const [keyTuple, oldTuple, newTuple] = [..."KON"].map(letter);
const [nullValue, unchangedValue, textValue] = [..."nut"].map(letter);
const identities: Readonly<Record<string, PgoutputRelation["identity"]>> = {
  d: "key",
  i: "index",
  f: "full",
  n: "nothing",
};

/** Throws if the message is truncated or has an unknown form. */
export function readPgoutputMessage(bytes: Buffer): PgoutputMessage {
  const reader = new Reader(bytes);
  const type = reader.byte();
  switch (type) {
    case begin:
      return {
        type: "begin",
        commitLsn: reader.long(),
        committedUs: reader.long() + postgresEpochUs,
        transactionId: reader.int(),
      };
    case commit:
      reader.byte();
      reader.long();
      return { type: "commit", endLsn: reader.long() };
    case relation:
      return { type: "relation", relation: readRelation(reader) };
    case insert: {
      const relationId = reader.int();
      reader.expect(newTuple);
      return { type: "insert", relationId, after: reader.tuple() };
    }
    case update: {
      const relationId = reader.int();
      const kind = reader.expect(keyTuple, oldTuple, newTuple);
      const before = kind === newTuple ? undefined : reader.tuple();
      if (before !== undefined) reader.expect(newTuple);
      return { type: "update", relationId, before, after: reader.tuple() };
    }
    case remove: {
      const relationId = reader.int();
      reader.expect(keyTuple, oldTuple);
      return { type: "delete", relationId, before: reader.tuple() };
    }
    case truncate: {
      const length = reader.int();
      reader.byte();
      return { type: "truncate", relationIds: Array.from({ length }, () => reader.int()) };
    }
    default:
      if (!harmless.has(type)) throw new Error(`pgoutput sent an unknown message: ${String.fromCharCode(type)}`);
      return { type: "other" };
  }
}

function readRelation(reader: Reader): PgoutputRelation {
  const id = reader.int();
  const schema = reader.text() || "pg_catalog";
  const table = reader.text();
  const kind = String.fromCharCode(reader.byte());
  const identity = identities[kind];
  if (identity === undefined) throw new Error(`pgoutput sent an unknown replica identity: ${kind}`);
  const columns = Array.from({ length: reader.short() }, () => ({
    isKey: reader.byte() === 1,
    name: reader.text(),
    typeId: reader.int(),
    typeModifier: reader.int() | 0,
  }));
  return { id, schema, table, identity, columns };
}

class Reader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  byte(): number {
    return this.#bytes.readUInt8(this.#at++);
  }

  expect(...kinds: readonly (number | undefined)[]): number {
    const found = this.byte();
    if (!kinds.includes(found)) throw new Error(`pgoutput sent an unknown kind of row: ${found}`);
    return found;
  }

  short(): number {
    this.#at += 2;
    return this.#bytes.readUInt16BE(this.#at - 2);
  }

  int(): number {
    this.#at += 4;
    return this.#bytes.readUInt32BE(this.#at - 4);
  }

  long(): bigint {
    this.#at += 8;
    return this.#bytes.readBigInt64BE(this.#at - 8);
  }

  /** Ends with a zero byte. */
  text(): string {
    const end = this.#bytes.indexOf(0, this.#at);
    if (end < 0) throw new Error("pgoutput sent a truncated name");
    const text = this.#bytes.toString("utf8", this.#at, end);
    this.#at = end + 1;
    return text;
  }

  tuple(): PgoutputTuple {
    const count = this.short();
    const values: (string | null | undefined)[] = [];
    for (let index = 0; index < count; index++) values.push(this.#value());
    return values;
  }

  #value(): string | null | undefined {
    const kind = this.byte();
    if (kind === nullValue) return null;
    if (kind === unchangedValue) return undefined;
    if (kind !== textValue) throw new Error(`pgoutput sent an unknown kind of value: ${kind}`);
    const length = this.int();
    const from = this.#at;
    this.#at += length;
    if (this.#at > this.#bytes.length) throw new Error("pgoutput sent a truncated row");
    return this.#bytes.toString("utf8", from, this.#at);
  }
}
