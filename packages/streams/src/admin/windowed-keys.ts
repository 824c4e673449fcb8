/** Reads the windowed keys of any topic. SQL names their format in a header, and an application in its description. */
import { type Kafka, KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { TypesHeaderReader, typesHeaderName } from "@samsa/values";
import type { KeyFormat } from "../description/description.ts";
import { fetchApplications } from "./application-group.ts";
import { type ReadableKey, readKey } from "./readable-key.ts";

type Headers = readonly { readonly key: string; readonly value: Uint8Array | null }[];

/** The records wait for the descriptions. */
const timeoutMs = 2000;

/** A time in 8 bytes begins with two zeros, before the end of the key or before a sequence number. */
export function mayHaveWindow(key: Buffer | null): boolean {
  return key !== null && [8, 12].some((bytes) => key.length > bytes && key.readUInt16BE(key.length - bytes) === 0);
}

export class WindowedKeyReader {
  readonly #headers = new TypesHeaderReader();
  readonly #formats = new Map<string, KeyFormat>();

  /** Adds the topics of applications. If the brokers refuse that, their keys stay bytes. */
  async loadApplications(kafka: Kafka): Promise<this> {
    const applications = await fetchApplications(kafka, new Deadline(kafka.cluster.world.clock, timeoutMs)).catch(
      (error: unknown) => (KafkaError.is(error) ? [] : Promise.reject(error)),
    );
    for (const { description } of applications) {
      const { outputs = [], stores = [] } = description ?? {};
      for (const { topic, key } of [...outputs, ...stores])
        if (topic !== undefined && key.window !== undefined) this.#formats.set(topic, key);
    }
    return this;
  }

  /** Returns undefined unless the key is known to have a window. */
  read(topic: string, key: Buffer | null, headers: Headers): ReadableKey | undefined {
    if (key === null || !mayHaveWindow(key)) return undefined;
    const format = this.#formatInHeader(topic, headers) ?? this.#formats.get(topic);
    const read = format && readKey(key, format);
    return read?.startMs === undefined ? undefined : read;
  }

  #formatInHeader(topic: string, headers: Headers): KeyFormat | undefined {
    const types = this.#headers.read(headers.findLast(({ key }) => key === typesHeaderName)?.value, topic);
    if (types?.window === undefined) return undefined;
    const { window, key, keyFormat } = types;
    return { window, type: keyFormat === "kafka" && key?.kind === "struct" ? key.fields[0]?.type.kind : undefined };
  }
}
