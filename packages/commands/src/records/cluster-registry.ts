/**
 * The cluster's own registry, for `--registry` without an address, and for `samsa consume` in a terminal. Scripts never
 * use it without that option: registering a schema must not change the bytes that they write or read.
 */
import { type Kafka, KafkaError, type RecordOrigin, type ValueType } from "@samsa/client";
import type { RegistryOptions } from "@samsa/registry/api";
import { hasSchemaId, readSchemaPrefix } from "@samsa/registry/value-text";
import type { LoginOptions } from "../servers/access.ts";
import {
  findServerInCluster,
  registryOptionsForServer,
  ServerNotFoundError,
  sidecarServerKinds,
} from "../servers/find-server.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { createTerminalWarningLogger } from "../terminal/warnings.ts";
import { type DecodedValue, registryValueType } from "./registry-values.ts";

/** Binary keys can look as if each had another schema, and each would cost a request. */
const unknownSchemasMax = 10;

/** An address, true for the cluster's registry, or false for --no-registry. */
export type RegistryFlagValue = string | boolean | undefined;

/** In `samsa produce --registry orders`, the word after the option is the topic. `include` replaces a topic. */
export function takeTopicFromRegistryOption(
  registry: RegistryFlagValue,
  topic: string | undefined,
  include?: string,
): { readonly registry: RegistryFlagValue; readonly topic: string | undefined } {
  const isTopic = (topic ?? include) === undefined && typeof registry === "string" && /^[\w.-]+$/.test(registry);
  return isTopic ? { registry: true, topic: registry } : { registry, topic };
}

export class ClusterSchemaRegistry implements AsyncDisposable {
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

  /** Rejects with `ServerNotFoundError`, `StartError` or the client's error. */
  async find(isOptional = false): Promise<RegistryOptions> {
    const search = { kind: sidecarServerKinds.registry, options: this.#options, terminal: this.#terminal, isOptional };
    const found = await findServerInCluster(this.#kafka, { ...search, urlOption: "--registry URL" });
    return registryOptionsForServer(this.#logins.use(found));
  }

  /** The registry is searched when the first record names a schema. A topic may contain any bytes, so none are refused. */
  values(hasLongsAsStrings: boolean): ValueType<DecodedValue> {
    const logger = createTerminalWarningLogger(this.#terminal);
    const unknown = new Set<number | string>();
    let type: ValueType<DecodedValue> | undefined;
    let finding: Promise<void> | undefined;
    let isSearched = false;
    const isDecoded = (bytes: Buffer, origin: RecordOrigin | undefined) =>
      hasSchemaId(bytes, origin) &&
      readSchemaPrefix(bytes, origin).key !== 0 &&
      !unknown.has(readSchemaPrefix(bytes, origin).key);
    const prepare = (bytes: Buffer, origin?: RecordOrigin): Promise<unknown> | undefined => {
      if (!isDecoded(bytes, origin) || unknown.size >= unknownSchemasMax) return undefined;
      if (isSearched)
        return type?.prepare?.(bytes, origin)?.catch((error: Error) => {
          if (unknown.size === 0)
            logger.warn(`Values whose schema cannot be read are printed unchanged: ${error.message}`);
          unknown.add(readSchemaPrefix(bytes, origin).key);
        });
      finding ??= this.#findIfAny().then(async (options) => {
        type = options && (await registryValueType(options, logger, hasLongsAsStrings));
        isSearched = true;
      });
      return finding.then(() => prepare(bytes, origin));
    };
    return {
      isNullable: true,
      encode() {
        throw new Error("this type can only deserialize");
      },
      prepare,
      decode: (bytes, origin) => (type !== undefined && isDecoded(bytes, origin) ? type.decode(bytes, origin) : bytes),
    };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#logins.disposeAsync();
  }

  async #findIfAny(): Promise<RegistryOptions | undefined> {
    try {
      return await this.find(true);
    } catch (error) {
      // Old brokers do not know the request. Other errors of the cluster also fail the command itself.
      if (KafkaError.is(error)) return undefined;
      if (!(error instanceof ServerNotFoundError)) throw error;
      if (error.reason === "unusable") this.#terminal.writeMessage(`Schemas are not used. ${error.message}`);
      return undefined;
    }
  }
}
