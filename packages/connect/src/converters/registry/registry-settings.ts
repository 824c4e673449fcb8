/** The settings of the registry's converters, with the names of Confluent's. */
import type { RegistryOptions } from "@samsa/registry/api";
import type { SettingDefinitions, SettingRules, Settings } from "../../connector/index.ts";

/** After that the outage shows in the connector's state, and its task starts again later. */
export const registryRetryOptions = { forMs: 10_000 } as const;

const onlyFalse = (reason: string) => (value: boolean) => (value ? reason : undefined);

const strategies = ["TopicNameStrategy", "RecordNameStrategy", "TopicRecordNameStrategy"] as const;
export type SubjectNameStrategy = (typeof strategies)[number];

const subjectStrategy = {
  type: "string",
  default: strategies[0],
  importance: "medium",
  doc: `The subject name strategy: ${strategies.join(", ")}.`,
  check: (value: string) =>
    findSubjectNameStrategy(value) ? undefined : `${value} is not one of ${strategies.join(", ")}.`,
} as const;

/** A Java class may be written with its package. */
export function findSubjectNameStrategy(written: string): SubjectNameStrategy | undefined {
  return strategies.find((strategy) => strategy === written.slice(written.lastIndexOf(".") + 1));
}

export const registryConverterSettings = {
  "schema.registry.url": {
    type: "string",
    importance: "high",
    doc: "The address of the registry, or several with commas.",
    check: wrongAddress,
  },
  "basic.auth.credentials.source": {
    type: "string",
    default: "URL",
    values: ["URL", "USER_INFO"],
    importance: "medium",
    doc: "USER_INFO: the next setting has user and password.",
  },
  "basic.auth.user.info": { type: "password", default: "", importance: "medium", doc: "user:password" },
  "bearer.auth.credentials.source": {
    type: "string",
    default: "STATIC_TOKEN",
    values: ["STATIC_TOKEN"],
    importance: "medium",
    doc: "The next setting has the token.",
  },
  "bearer.auth.token": { type: "password", default: "", importance: "medium", doc: "The token for the registry." },
  "schema.registry.ssl.truststore.certificates": {
    type: "password",
    default: "",
    importance: "medium",
    doc: "The certificates that are trusted, as PEM.",
  },
  "schema.registry.ssl.keystore.certificate.chain": {
    type: "password",
    default: "",
    importance: "medium",
    doc: "The worker's own certificate, as PEM.",
  },
  "schema.registry.ssl.keystore.key": { type: "password", default: "", importance: "medium", doc: "Its key, as PEM." },
  "schema.registry.ssl.endpoint.identification.algorithm": {
    type: "string",
    default: "https",
    importance: "low",
    doc: "Empty: a trusted certificate is accepted for any host.",
  },
  "auto.register.schemas": {
    type: "boolean",
    default: true,
    importance: "medium",
    doc: "Whether schemas are registered; with false they must be there.",
  },
  "normalize.schemas": {
    type: "boolean",
    default: false,
    importance: "medium",
    doc: "Whether schemas are normalized before they are registered or looked up.",
  },
  "key.subject.name.strategy": subjectStrategy,
  "value.subject.name.strategy": subjectStrategy,
  "ignore.default.for.nullables": {
    type: "boolean",
    default: true,
    importance: "medium",
    doc: "Whether null stays null in a field that has a default. With false the default replaces it.",
  },
  "use.latest.version": {
    type: "boolean",
    default: false,
    importance: "low",
    doc: "Only false: records are written with their own schema.",
    check: onlyFalse(
      "Records are written with their own schema here. auto.register.schemas=false refuses those that are not registered.",
    ),
  },
} as const satisfies SettingDefinitions;

const noFiles = "A connector configuration cannot refer to files on the worker.";

export const registrySettingRules: SettingRules = {
  ignored: [
    "allow.optional.map.keys",
    "connect.meta.data",
    "discard.type.doc.default",
    "enhanced.*",
    "flatten.singleton.unions",
    "http.*",
    "json.fail.invalid.schema",
    "latest.*",
    "max.schemas.per.subject",
    "optional.for.nullables",
    "schema.registry.ssl.enabled.protocols",
    "schema.registry.ssl.keystore.type",
    "schema.registry.ssl.protocol",
    "schema.registry.ssl.truststore.type",
    "schemas.cache.*",
    "schemas.enable",
    "scrub.invalid.names",
    "use.optional.for.nonrequired",
  ],
  refused: {
    "schema.registry.ssl.truststore.location": `${noFiles} Write the certificates into schema.registry.ssl.truststore.certificates, as PEM.`,
    "schema.registry.ssl.keystore.location": `${noFiles} Write certificate and key into schema.registry.ssl.keystore.certificate.chain and schema.registry.ssl.keystore.key, as PEM.`,
    "proxy.*": "Proxies are not supported.",
    "use.schema.id": "Records are written with their own schema here.",
    "use.latest.with.metadata": "Records are written with their own schema here.",
    "wrapper.for.nullables": "Fields that may be null are optional here, and need no wrapper.",
  },
};

function wrongAddress(value: string): string | undefined {
  const wrong = value.split(",").find((each) => !["http:", "https:"].includes(URL.parse(each.trim())?.protocol ?? ""));
  if (wrong === undefined) return undefined;
  // An address may contain a password.
  return "The value is not a schema registry URL, such as http://localhost:8081.";
}

export function registryOptionsOf(config: Settings<typeof registryConverterSettings>): RegistryOptions {
  const [username, ...password] = config["basic.auth.user.info"].split(":");
  const ca = config["schema.registry.ssl.truststore.certificates"];
  const cert = config["schema.registry.ssl.keystore.certificate.chain"];
  const key = config["schema.registry.ssl.keystore.key"];
  const checksHost = config["schema.registry.ssl.endpoint.identification.algorithm"] !== "";
  return {
    url: config["schema.registry.url"],
    ...(username ? { username, password: password.join(":") } : {}),
    ...(config["bearer.auth.token"] === "" ? {} : { token: config["bearer.auth.token"] }),
    tls: {
      ...(ca === "" ? {} : { ca }),
      ...(cert === "" ? {} : { cert }),
      ...(key === "" ? {} : { key }),
      ...(checksHost ? {} : { checksHost }),
    },
    timeoutMs: registryRetryOptions.forMs,
  };
}
