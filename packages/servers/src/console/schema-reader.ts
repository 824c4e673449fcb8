/** Lets the console decode keys and values by their schemas. */
import { KafkaError, type RecordOrigin } from "@samsa/client";
import { forwardedFor, type NodeCredential } from "@samsa/client/connections";
import type { SchemaReader, SharedContext, SignedInUser } from "@samsa/console/server";
import { createRealWorld, messageOf, silentLogger, type TlsOptions } from "@samsa/env";
import { Registry } from "@samsa/registry";
import { RegistryApi, type RegistryOptions, registrySettings } from "@samsa/registry/api";
import { textWriter } from "@samsa/registry/text-writer";
import { readSchemaPrefix } from "@samsa/registry/value-text";
import { printJson } from "@samsa/values";
import { forwardedForHeader } from "../http-security/forwarded-for-header.ts";
import { isLoopback } from "../http-security/open-listener.ts";

export interface ConsoleRegistryOptions {
  readonly url: string;
  readonly tls?: TlsOptions | undefined;
  /** Lets the registry trust the IP addresses of users. */
  readonly voucher?: NodeCredential | undefined;
}

/**
 * `signsIn`: users log in to the cluster, and with the same password to its registry. An address with a login of its own
 * is for all users. Passwords are not sent unencrypted to other machines.
 */
export function schemaReaders(
  { url, tls, voucher }: ConsoleRegistryOptions,
  signsIn: boolean,
): Pick<SharedContext, "schemas" | "schemasFor"> {
  const options = { url, logger: silentLogger, ...(tls === undefined ? {} : { tls }) };
  const { urls } = registrySettings(options, silentLogger);
  const isSafe = urls.every(({ protocol, hostname }) => protocol === "https:" || isLoopback(hostname));
  if (!signsIn || !isSafe || url.includes("@")) return { schemas: schemaReader(options) };
  const headersFor = ({ name: username, address }: SignedInUser) =>
    voucher === undefined ? {} : { headers: { [forwardedForHeader]: forwardedFor(voucher, { username, address }) } };
  return {
    schemasFor: (user) =>
      schemaReader({ ...options, username: user.name, password: user.password, ...headersFor(user) }),
  };
}

function schemaReader(options: RegistryOptions): SchemaReader {
  const type = new Registry(options).value();
  const api = new RegistryApi(
    createRealWorld({ logger: silentLogger }),
    silentLogger,
    registrySettings(options, silentLogger),
  );
  const names = new Map<number | string, string>();

  async function findName(bytes: Buffer, origin: RecordOrigin | undefined): Promise<void> {
    const { key } = readSchemaPrefix(bytes, origin);
    if (typeof key !== "number") return;
    const path = `/schemas/ids/${key}/versions`;
    const [first] = (await api.request("GET", path, { forMs: 0 })) as readonly { subject: string; version: number }[];
    if (first !== undefined) names.set(key, `${first.subject} version ${first.version}`);
  }

  return {
    async write(subject, json) {
      try {
        const write = await textWriter(options, subject);
        if (write !== undefined) return write(json);
      } catch (error) {
        const reason = messageOf(error);
        throw new KafkaError("BAD_VALUE", `${subject}: ${reason}`, { cause: error });
      }
      throw new KafkaError("BAD_VALUE", `The registry has no schema ${subject}.`);
    },
    prepare(bytes, origin) {
      const preparing = type.prepare?.(bytes, origin);
      // What the registry refuses is shown as bytes.
      return preparing && Promise.allSettled([preparing, findName(bytes, origin)]);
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
