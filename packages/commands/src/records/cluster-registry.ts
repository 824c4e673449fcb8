/**
 * The cluster's own registry, which `samsa consume` and `samsa produce` use if no other is named. A topic may contain any
 * bytes, so a record without a schema is never refused.
 */
import { type Kafka, KafkaError, type RecordOrigin, type ValueType } from "@samsa/client";
import type { RegistryOptions } from "@samsa/registry/api";
import { hasSchema, schemaPlaceOf } from "@samsa/registry/value-text";
import type { LoginOptions } from "../servers/access.ts";
import { NoServer, registryOptionsOf, serverKinds, serverOfCluster } from "../servers/find-server.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { warningsTo } from "../terminal/warnings.ts";
import { type ReadValue, type TextWriters, valuesAt, writersAt } from "./registry-values.ts";

/** Binary keys can look as if each had another schema, and each would cost a request. */
const unknownSchemasMax = 10;

export class ClusterRegistry implements AsyncDisposable {
  readonly #kafka: Kafka;
  readonly #options: LoginOptions;
  readonly #terminal: Terminal;
  readonly #logins = new AsyncDisposableStack();

  /** `kafka` must stay open until this is disposed. */
  constructor(kafka: Kafka, options: LoginOptions, terminal: Terminal) {
    this.#kafka = kafka;
    this.#options = options;
    this.#terminal = terminal;
  }

  /** Returns undefined if there is no registry, or no schema for the topic's values. Rejects if the registry fails. */
  async writers(topic: string): Promise<TextWriters | undefined> {
    const options = await this.#find();
    if (options === undefined) return undefined;
    return writersAt(options, topic).catch(async (error: Error) => {
      const { RegistryError } = await import("@samsa/registry");
      if (!RegistryError.is(error.cause) || !/^40[13]/.test(String(error.cause.code))) throw error;
      this.#terminal.writeMessage(`Schemas are not used. ${error.message}`);
      return undefined;
    });
  }

  /** The registry is searched when the first record names a schema. */
  values(): ValueType<ReadValue> {
    const logger = warningsTo(this.#terminal);
    const unknown = new Set<number | string>();
    let type: ValueType<ReadValue> | undefined;
    let finding: Promise<void> | undefined;
    let isSearched = false;
    const isDecoded = (bytes: Buffer, origin: RecordOrigin | undefined) =>
      hasSchema(bytes, origin) &&
      schemaPlaceOf(bytes, origin).key !== 0 &&
      !unknown.has(schemaPlaceOf(bytes, origin).key);
    const prepare = (bytes: Buffer, origin?: RecordOrigin): Promise<unknown> | undefined => {
      if (!isDecoded(bytes, origin) || unknown.size >= unknownSchemasMax) return undefined;
      if (isSearched)
        return type?.prepare?.(bytes, origin)?.catch((error: Error) => {
          if (unknown.size === 0)
            logger.warn(`Values whose schema cannot be read are printed unchanged: ${error.message}`);
          unknown.add(schemaPlaceOf(bytes, origin).key);
        });
      finding ??= this.#find().then(async (options) => {
        type = options && (await valuesAt(options, logger));
        isSearched = true;
      });
      return finding.then(() => prepare(bytes, origin));
    };
    return {
      isNullable: true,
      encode() {
        throw new Error("records are only read");
      },
      prepare,
      decode: (bytes, origin) => (type !== undefined && isDecoded(bytes, origin) ? type.decode(bytes, origin) : bytes),
    };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#logins.disposeAsync();
  }

  async #find(): Promise<RegistryOptions | undefined> {
    const terminal = this.#terminal;
    const search = {
      kind: serverKinds.registry,
      options: this.#options,
      terminal,
      urlOption: "--registry",
      isOptional: true,
    };
    try {
      return registryOptionsOf(this.#logins.use(await serverOfCluster(this.#kafka, search)));
    } catch (error) {
      // Old brokers do not know the request. Other errors of the cluster also fail the command itself.
      if (KafkaError.is(error)) return undefined;
      if (!(error instanceof NoServer)) throw error;
      if (error.reason === "unusable") terminal.writeMessage(`Schemas are not used. ${error.message}`);
      return undefined;
    }
  }
}
