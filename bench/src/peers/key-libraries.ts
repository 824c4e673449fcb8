/** The two libraries of `keys.ts` behind one interface. A key is a key of a topic in Samsa, and a subject in NATS. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { paths } from "@samsa/interop-tests/install";
import { importBundledClient } from "./client-process.ts";

export interface KeyedRecord {
  readonly key: string;
  readonly value: string;
}

export interface KeyedLog {
  /** Resolves when the server has all records. */
  send(records: readonly KeyedRecord[]): Promise<unknown>;
  history(key: string): Promise<string[]>;
  last(key: string): Promise<string | undefined>;
  /** Resolves with the `after` of the key's next append. */
  append(key: string, value: string, after: number | null): Promise<number>;
}

export type KeyLibraryName = keyof typeof keyLibraries;

async function openTopic(brokers: string, name: string, keyed: boolean): Promise<KeyedLog> {
  const { Kafka } = await importBundledClient();
  const topic = new Kafka({ brokers }).topic(name, { keyed });
  return {
    send: async (records) => await topic.send(records),
    history: async (key) => (await topic.history(key)).map(({ value }) => value),
    last: async (key) => (await topic.last(key))?.value,
    append: async (key, value, after) => (await topic.append(key, [value], { after })).offset,
  };
}

export const keyLibraries = {
  samsa: (address) => openTopic(address, "documents", true),
  indexed: (address) => openTopic(address, "indexed", true),
  plain: (address) => openTopic(address, "plain", false),

  async nats(servers) {
    const require = createRequire(join(paths.nats, "index.js"));
    const { jetstream, jetstreamManager } = require("@nats-io/jetstream");
    const connection = await require("@nats-io/transport-node").connect({ servers });
    const client = jetstream(connection);
    const { streams, direct } = await jetstreamManager(connection);
    const name = "documents";
    const subjectOf = (key: string): string => `${name}.${key}`;
    await streams.add({ name, subjects: [subjectOf("*")], allow_direct: true });
    return {
      // An acknowledgement for each record would make the load, which is not measured, take minutes.
      send(records) {
        for (const { key, value } of records.slice(0, -1)) connection.publish(subjectOf(key), value);
        return client.publish(subjectOf(records.at(-1)!.key), records.at(-1)!.value, { timeout: 60_000 });
      },
      async history(key) {
        const messages = await direct.getBatch(name, { seq: 1, batch: 1000, next_by_subj: subjectOf(key) });
        return Array.fromAsync(messages, (message: { string(): string }) => message.string());
      },
      last: async (key) => (await direct.getMessage(name, { last_by_subj: subjectOf(key) }))?.string(),
      append: async (key, value, after) =>
        (await client.publish(subjectOf(key), value, { expect: { lastSubjectSequence: after ?? 0 } })).seq,
    };
  },
} satisfies Record<string, (address: string) => Promise<KeyedLog>>;
