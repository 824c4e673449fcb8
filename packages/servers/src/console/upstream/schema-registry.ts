/**
 * Lets the console list, check and register the schemas of a registry, Samsa's or Confluent's. Users need the
 * permissions that Samsa's registry requires, whatever the registry checks itself.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { StartError } from "@samsa/commands/calling";
import type { SchemaRegistry, SharedConsoleContext } from "@samsa/console/server";
import { createRealWorld, messageOf, silentLogger } from "@samsa/env";
import {
  defaultSchemasTopic,
  RegistryApi,
  RegistryError,
  type RegistryOptions,
  resolveRegistryOptions,
} from "@samsa/registry/api";
import { createRegistryAuthorizer, type RegistryPermission } from "../../registry-server/permissions.ts";
import { type ConsoleRegistryOptions, registryOptionsForUser } from "./schema-reader.ts";

type NewSchema = Parameters<SchemaRegistry["check"]>[0];
type Registered = Awaited<ReturnType<SchemaRegistry["read"]>>;

const errorCodes = {
  subjectNotFound: 40401,
  schemaNotFound: 40403,
  compatibilityNotConfigured: 40408,
  invalidSchema: 42201,
};

export function createConsoleRegistryClient(
  options: ConsoleRegistryOptions,
): Pick<SharedConsoleContext, "registryFor"> {
  return { registryFor: (kafka, user) => registryAt(registryOptionsForUser(options, user), kafka, user?.name) };
}

function registryAt(options: RegistryOptions, kafka: Kafka, userName: string | undefined): SchemaRegistry {
  const settings = resolveRegistryOptions(options);
  const api = new RegistryApi(createRealWorld({ logger: silentLogger }), silentLogger, settings);
  const permissions = createRegistryAuthorizer(userName ?? "ANONYMOUS", kafka, defaultSchemasTopic);
  const request = <Body>(method: "GET" | "POST" | "PUT", path: string, body?: object) =>
    api.request(method, path, { forMs: 0 }, body).catch(withStartHint) as Promise<Body>;
  /** Returns the subject as a segment of a path. */
  const authorize = async (
    permission: RegistryPermission,
    subject: string,
    references: NewSchema["references"] = [],
  ) => {
    // URLs resolve these as segments, so the request would be about something else.
    if (subject === "." || subject === "..") throw new KafkaError("BAD_VALUE", `${subject} is not a valid subject.`);
    const referenced = references.map((reference) => reference.subject);
    await permissions.require(permission, [subject]).catch(asAuthorizationError);
    if (referenced.length > 0) await permissions.require("DESCRIBE", referenced).catch(asAuthorizationError);
    return encodeURIComponent(subject);
  };
  const read: SchemaRegistry["read"] = async (subject, requested) => {
    const path = `/subjects/${await authorize("DESCRIBE", subject)}/versions/${requested}`;
    const { version, id, schema, schemaType, references } = await request<Registered>("GET", path);
    return { subject, version, id, schema, schemaType: schemaType ?? "AVRO", references: references ?? [] };
  };
  return {
    address: settings.urls[0]?.origin ?? "",
    subjects: async () => permissions.visible(await request<readonly string[]>("GET", "/subjects"), (name) => name),
    versions: async (subject) => request("GET", `/subjects/${await authorize("DESCRIBE", subject)}/versions`),
    read,
    readLatest: (subject) => read(subject, "latest").catch(nullIfMissing),
    async findVersion(schema) {
      const path = `/subjects/${await authorize("DESCRIBE", schema.subject, schema.references)}`;
      return request<Registered>("POST", path, bodyOf(schema)).then(({ version }) => version, nullIfMissing);
    },
    async compatibility(subject) {
      type Config = { readonly compatibilityLevel?: string };
      const path = `/config/${await authorize("DESCRIBE", subject)}?defaultToGlobal=true`;
      const own = await request<Config>("GET", path).catch((error: unknown): Config => {
        if (hasCode(error, errorCodes.subjectNotFound) || hasCode(error, errorCodes.compatibilityNotConfigured))
          return {};
        throw error;
      });
      return own.compatibilityLevel ?? (await request<Config>("GET", "/config")).compatibilityLevel ?? "BACKWARD";
    },
    async setCompatibility(subject, compatibility) {
      await request("PUT", `/config/${await authorize("WRITE", subject)}`, { compatibility });
    },
    async check(schema) {
      type Response = { readonly is_compatible: boolean; readonly messages?: readonly string[] };
      const subject = await authorize("DESCRIBE", schema.subject, schema.references);
      try {
        const path = `/compatibility/subjects/${subject}/versions?verbose=true`;
        const { is_compatible: isCompatible, messages = [] } = await request<Response>("POST", path, bodyOf(schema));
        return { outcome: isCompatible ? "compatible" : "incompatible", messages };
      } catch (error) {
        // Older registries do not check the first version of a subject.
        if (hasCode(error, errorCodes.subjectNotFound)) return { outcome: "compatible", messages: [] };
        if (!hasCode(error, errorCodes.invalidSchema)) throw error;
        return {
          outcome: "invalid",
          messages: [messageOf(error).replace(/^the schema registry rejected the request: /, "")],
        };
      }
    },
    async register(schema) {
      const path = `/subjects/${await authorize("WRITE", schema.subject, schema.references)}`;
      const { version } = await request<Partial<Registered>>("POST", `${path}/versions`, bodyOf(schema));
      return version ?? (await request<Registered>("POST", path, bodyOf(schema))).version;
    },
  };
}

/** Older registries do not know the type AVRO by name. */
function bodyOf({ schema, schemaType, references }: NewSchema): object {
  return { schema, ...(schemaType !== "AVRO" && { schemaType }), ...(references.length > 0 && { references }) };
}

function hasCode(error: unknown, code: number): boolean {
  return RegistryError.is(error) && error.code === code;
}

function nullIfMissing(error: unknown): null {
  if (hasCode(error, errorCodes.subjectNotFound) || hasCode(error, errorCodes.schemaNotFound)) return null;
  throw error;
}

function asAuthorizationError(error: unknown): never {
  throw KafkaError.is(error) ? error : new KafkaError("TOPIC_AUTHORIZATION_FAILED", messageOf(error));
}

function withStartHint(error: unknown): never {
  if (RegistryError.is(error)) throw error;
  throw new StartError(
    `${messageOf(error).replace(/^the/, "The")}. samsa start --registry starts one with a node, and samsa registry for any cluster.`,
  );
}
