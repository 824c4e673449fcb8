/** Avro's container files, in which Iceberg keeps its lists of files. */
import { BoundedMap, messageOf } from "@samsa/env";
import avro from "avsc";

/** A schema with Iceberg's field ids, which avsc does not declare. */
export type AvroSchema = Readonly<Record<string, unknown>>;

/** Reads longs as numbers, and those beyond 2^53 as bigints: snapshot ids have 63 bits. */
const long = avro.types.LongType.__with({
  fromBuffer: (bytes: Buffer) => {
    const value = bytes.readBigInt64LE();
    return BigInt.asIntN(54, value) === value ? Number(value) : value;
  },
  toBuffer: (value: number | bigint) => {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64LE(BigInt(value));
    return bytes;
  },
  fromJSON: BigInt,
  toJSON: String,
  isValid: (value: unknown) => typeof value === "bigint" || Number.isSafeInteger(value),
  compare: (one: number | bigint, other: number | bigint) => (one < other ? -1 : one > other ? 1 : 0),
});

const typesMax = 20;
/** The types of the last schemas: creating one takes longer than using it. Other engines have a few of their own. */
const types = new BoundedMap<string, avro.Type>(typesMax);

function typeOf(schema: unknown): avro.Type {
  const text = JSON.stringify(schema);
  const known = types.get(text);
  if (known !== undefined) return known;
  const options = { wrapUnions: false, registry: { long } };
  // avsc changes the schema that it is given.
  const type = avro.Type.forSchema(JSON.parse(text, plainLong) as avro.Schema, options as never);
  types.set(text, type);
  return type;
}

/** DuckDB writes the type as an object, which avsc would not look up in the registry. */
function plainLong(_: string, value: unknown): unknown {
  const isLong = typeof value === "object" && value !== null && "type" in value && value.type === "long";
  return isLong && !("name" in value) ? "long" : value;
}

export async function writeAvroFile(
  schema: AvroSchema,
  items: readonly object[],
  properties: Readonly<Record<string, string>>,
): Promise<Buffer> {
  const metadata = { ...properties, "avro.schema": JSON.stringify(schema) };
  const encoder = new avro.streams.BlockEncoder(
    typeOf(schema) as never,
    {
      writeHeader: true,
      // The files are small, and compressing them would take most of a commit's time.
      codec: "null",
      metadata: Object.fromEntries(Object.entries(metadata).map(([name, text]) => [name, Buffer.from(text)])),
    } as never,
  );
  const parts = encoder.toArray() as Promise<Buffer[]>;
  for (const item of items) encoder.write(item);
  encoder.end();
  return Buffer.concat(await parts);
}

export interface FileReader {
  read(url: string): Promise<Buffer>;
}

/**
 * Rejects like `files.read`, or if the file is corrupt. A file that is cut after its header or a block is valid Avro, so
 * only `isShort` can recognize it.
 */
export async function readAvroFile<Item>(
  files: FileReader,
  url: string,
  isShort: (items: readonly Item[], sizeInBytes: number) => boolean | Promise<boolean>,
): Promise<Item[]> {
  const bytes = await files.read(url);
  const decoder = new avro.streams.BlockDecoder({ parseHook: typeOf } as never);
  // avsc ignores an incomplete header or block. Each complete one ends with the sync marker.
  let isComplete = false;
  decoder.on("metadata", (_type, _codec, { sync }: { readonly sync: Buffer }) => {
    isComplete = sync.equals(bytes.subarray(-sync.length));
  });
  let items: Item[];
  try {
    items = await decoder.end(bytes).toArray();
  } catch (cause) {
    throw new Error(`${url} cannot be read: ${messageOf(cause)}`, { cause });
  }
  if (!isComplete || (await isShort(items, bytes.length))) throw new Error(`${url} cannot be read: it is truncated`);
  return items;
}
