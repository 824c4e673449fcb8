/** Lets the console decode keys and values by their schemas. */
import { KafkaError, type RecordOrigin } from "@samsa/client";
import type { NodeCredential } from "@samsa/client/connections";
import type { SchemaReader, SharedConsoleContext, SignedInUser } from "@samsa/console/server";
import { createRealWorld, messageOf, silentLogger, type TlsOptions } from "@samsa/env";
import { Registry } from "@samsa/registry";
import { RegistryApi, RegistryError, type RegistryOptions, resolveRegistryOptions } from "@samsa/registry/api";
import { createJsonTextSerializer, encodeEditedValue } from "@samsa/registry/text-writer";
import { hasSchemaId, readSchemaPrefix } from "@samsa/registry/value-text";
import { printJson } from "@samsa/values";
import { isLoopback } from "../../http-security/open-listener.ts";
import { forwardedHeaders } from "./forwarded-headers.ts";

export interface ConsoleRegistryOptions {
  readonly url: string;
  readonly tls?: TlsOptions | undefined;
  /** Lets the registry trust the IP addresses of users. */
  readonly voucher?: NodeCredential | undefined;
}

/**
 * Users log in to the cluster, and with the same password to its registry. An address with a login of its own is for all
 * users. Passwords are not sent unencrypted to other machines.
 */
export function registryOptionsForUser(
  { url, tls, voucher }: ConsoleRegistryOptions,
  user?: SignedInUser,
): RegistryOptions {
  const options = { url, logger: silentLogger, ...(tls === undefined ? {} : { tls }) };
  if (user === undefined || !takesUserLogins(url)) return options;
  const login = "token" in user ? { token: user.token } : { username: user.name, password: user.password };
  return { ...options, ...login, headers: forwardedHeaders(voucher, user) };
}

function takesUserLogins(url: string): boolean {
  const { urls } = resolveRegistryOptions({ url });
  return !url.includes("@") && urls.every(({ protocol, hostname }) => protocol === "https:" || isLoopback(hostname));
}

export function createConsoleSchemaReader(
  options: ConsoleRegistryOptions,
  signsIn: boolean,
): Pick<SharedConsoleContext, "schemas" | "schemasFor"> {
  if (!signsIn || !takesUserLogins(options.url)) return { schemas: schemaReader(registryOptionsForUser(options)) };
  return { schemasFor: (user) => schemaReader(registryOptionsForUser(options, user)) };
}

/** Samsa's registry reports a schema that the user may not read as missing, and Confluent's as forbidden. */
function ignoreForbidden(error: unknown): void {
  if (!RegistryError.is(error) || !String(error.code).startsWith("403")) throw error;
}

function schemaReader(options: RegistryOptions): SchemaReader {
  const type = new Registry(options).value({ exactNumbers: true });
  const api = new RegistryApi(createRealWorld({ logger: silentLogger }), silentLogger, resolveRegistryOptions(options));
  const names = new Map<number | string, string>();

  async function findName(bytes: Buffer, origin: RecordOrigin | undefined): Promise<void> {
    const { key } = readSchemaPrefix(bytes, origin);
    if (typeof key !== "number") return;
    const path = `/schemas/ids/${key}/versions`;
    const [first] = (await api.request("GET", path, { forMs: 0 })) as readonly { subject: string; version: number }[];
    if (first !== undefined) names.set(key, `${first.subject} version ${first.version}`);
  }

  return {
    async write(subject, json, original, warn) {
      const onAmbiguous = (decimalText: string | undefined, problem: string): void => {
        if (decimalText !== undefined) throw new Error(problem);
        warn?.(problem);
      };
      try {
        const bytes =
          original === undefined
            ? (await createJsonTextSerializer(options, subject, onAmbiguous))?.(json)
            : await encodeEditedValue(options, subject, json, original, onAmbiguous);
        if (bytes !== undefined) return bytes;
      } catch (error) {
        const reason = messageOf(error);
        throw new KafkaError("BAD_VALUE", `${subject}: ${reason}`, { cause: error });
      }
      throw new KafkaError("BAD_VALUE", `The registry has no schema ${subject}.`);
    },
    prepare(bytes, origin) {
      // IDs start at 1. A topic with small 64-bit keys can then be searched while the registry is down.
      if (bytes.length === 8 && hasSchemaId(bytes, origin) && readSchemaPrefix(bytes, origin).key === 0)
        return undefined;
      const preparing = type.prepare?.(bytes, origin)?.catch(ignoreForbidden);
      // Without its subject, a schema is shown by its ID.
      return preparing && Promise.all([preparing, findName(bytes, origin).catch(() => {})]);
    },
    read(bytes, origin) {
      try {
        const text = printJson(type.decode(bytes, origin));
        const { key } = readSchemaPrefix(bytes, origin);
        return { text, schema: names.get(key) ?? `schema ${key}` };
      } catch {
        return undefined;
      }
    },
  };
}
