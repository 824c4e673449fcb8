/** Produces a record. Without a partition, the key determines it, as in Kafka's producers. */
import { KafkaError } from "@samsa/client";
import { type Static, Type } from "typebox";
import type { ConsoleContext } from "../../context.ts";
import { asProduceError } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";
import { fetchPartitionIds } from "../../records/partitions-of.ts";

/** The limit of a request from the page. The topic's own limit may be lower. */
const requestBytesMax = 16 * 1024 * 1024;

const bytesSchema = Type.Union([Type.String(), Type.Null()]);
/** JSON is encoded with the topic's newest schema. `original` is the stored value whose JSON was edited. */
const partSchema = Type.Union([
  ...bytesSchema.anyOf,
  Type.Object({ json: Type.String(), original: Type.Optional(bytesSchema) }),
]);

export const produceRecord = defineApiOperation({
  access: "write",
  input: Type.Object({
    topic: Type.String(),
    partition: Type.Optional(Type.Integer({ minimum: 0 })),
    /** Base64, like all bytes here. Null means no key, and "" an empty one. */
    key: partSchema,
    value: partSchema,
    /** In order. Names may be repeated. */
    headers: Type.Array(Type.Object({ name: Type.String(), value: bytesSchema })),
  }),
  needs: ({ topic }) => ({ topic: ["Write", topic] }),
  async handle(context, { topic, partition, key, value, headers }) {
    // Fails immediately if the topic does not exist; a producer would wait for it.
    await fetchPartitionIds(context, topic);
    // Consumers prefer a schema in a header to the one at the start of the bytes.
    const staleHeaders = Object.entries({ __key_schema_id: key, __value_schema_id: value })
      .filter(([, part]) => part !== null && typeof part === "object")
      .map(([name]) => name);
    let warning: string | undefined;
    const warn = (problem: string): void => {
      warning ??= problem;
    };
    const record = {
      key: await encoded(context, key, { topic, part: "key" }, warn),
      value: await encoded(context, value, { topic, part: "value" }, warn),
      headers: headers
        .filter(({ name }) => !staleHeaders.includes(name))
        .map((header) => ({ key: header.name, value: bytesOf(header.value, `header ${header.name}`) })),
      ...(partition !== undefined && { partition }),
    };
    const producer = context.kafka.producer({ requestBytesMax });
    try {
      const sent = await producer.send(topic, record);
      return { partition: sent.partition, offset: sent.offset, ...(warning !== undefined && { warning }) };
    } catch (error) {
      throw asProduceError(error);
    } finally {
      await producer.close();
    }
  },
});

async function encoded(
  { schemas }: ConsoleContext,
  given: Static<typeof partSchema>,
  { topic, part }: { readonly topic: string; readonly part: "key" | "value" },
  warn: (problem: string) => void,
): Promise<Buffer | null> {
  if (given === null || typeof given === "string") return bytesOf(given, part);
  if (schemas === undefined) throw new KafkaError("BAD_VALUE", "This console has no schema registry.");
  return schemas.write(`${topic}-${part}`, given.json, bytesOf(given.original ?? null, part) ?? undefined, warn);
}

function bytesOf(base64: string | null, what: string): Buffer | null {
  if (base64 === null) return null;
  const bytes = Buffer.from(base64, "base64");
  if (bytes.toString("base64") !== base64) throw new KafkaError("BAD_VALUE", `The ${what} is not valid base64.`);
  return bytes;
}
