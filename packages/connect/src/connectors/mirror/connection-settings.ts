/** How the connectors reach the other cluster: the settings of Kafka's clients, with `source.cluster.` before their names. */
import type { KafkaOptions } from "@samsa/client";
import type { SettingRules, Settings } from "../../connector/index.ts";
import { parseJaasOptions } from "../../connector/jaas-options.ts";

const prefix = "source.cluster.";
const mechanisms = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const;

const pem = (doc: string) => ({ type: "password", default: "", group: "Source", doc: `${doc}, as PEM.` }) as const;

export const sourceClusterSettings = {
  "source.cluster.bootstrap.servers": {
    type: "string",
    importance: "high",
    group: "Source",
    doc: "Brokers of the cluster to copy, as host:port,host:port.",
  },
  "source.cluster.security.protocol": {
    type: "string",
    default: "PLAINTEXT",
    values: ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"],
    importance: "medium",
    group: "Source",
    doc: "Whether the connection is encrypted, and whether the connector logs in.",
  },
  "source.cluster.sasl.mechanism": {
    type: "string",
    default: "PLAIN",
    values: mechanisms,
    group: "Source",
    doc: "How the connector logs in.",
  },
  "source.cluster.sasl.jaas.config": {
    type: "password",
    default: "",
    group: "Source",
    doc: 'The login as for Kafka\'s clients: MODULE required username="…" password="…";',
  },
  "source.cluster.ssl.truststore.certificates": pem("The certificates that are trusted"),
  "source.cluster.ssl.keystore.certificate.chain": pem("The worker's own certificate"),
  "source.cluster.ssl.keystore.key": pem("The key of the worker's certificate"),
  "source.cluster.ssl.endpoint.identification.algorithm": {
    type: "string",
    default: "https",
    group: "Source",
    doc: "If empty, a trusted certificate is accepted for any host.",
  },
} as const;

const noFiles = "Connectors cannot name files of the worker.";

export const sourceClusterSettingRules: SettingRules = {
  ignored: [
    // Records always go to the worker's own cluster.
    ...["target.cluster.*", "target.producer.*", "target.consumer.*", "target.admin.*", "producer.*", "admin.*"],
    ...["source.producer.*", "source.admin.*", "source.consumer.*", "source.cluster.*", "consumer.*"],
    ...["bootstrap.servers", "security.protocol", "sasl.*", "ssl.*", "metric.reporters", "clusters"],
  ],
  refused: {
    "source.cluster.ssl.truststore.location": `${noFiles} Write the certificates into source.cluster.ssl.truststore.certificates, as PEM.`,
    "source.cluster.ssl.keystore.location": `${noFiles} Write certificate and key into source.cluster.ssl.keystore.certificate.chain and source.cluster.ssl.keystore.key, as PEM.`,
  },
};

export type SourceClusterSettings = Settings<typeof sourceClusterSettings>;

/** Throws if the login is missing. */
export function sourceClusterClientOptions(config: SourceClusterSettings): KafkaOptions {
  const protocol = config["source.cluster.security.protocol"].toUpperCase();
  return {
    brokers: config["source.cluster.bootstrap.servers"],
    clientId: "samsa-mirror",
    ...(protocol.endsWith("SSL") ? { tls: tlsOf(config) } : {}),
    ...(protocol.startsWith("SASL") ? { sasl: loginOf(config) } : {}),
  };
}

function tlsOf(config: SourceClusterSettings): Exclude<KafkaOptions["tls"], boolean | undefined> {
  const ca = config["source.cluster.ssl.truststore.certificates"];
  const cert = config["source.cluster.ssl.keystore.certificate.chain"];
  const key = config["source.cluster.ssl.keystore.key"];
  return {
    ...(ca === "" ? {} : { ca }),
    ...(cert === "" ? {} : { cert }),
    ...(key === "" ? {} : { key }),
    checksHost: config["source.cluster.ssl.endpoint.identification.algorithm"] !== "",
  };
}

function loginOf(config: SourceClusterSettings): Exclude<KafkaOptions["sasl"], undefined> {
  const name = config["source.cluster.sasl.mechanism"].toUpperCase();
  const mechanism = mechanisms.find((each) => each === name) ?? "PLAIN";
  const options = parseJaasOptions(config["source.cluster.sasl.jaas.config"]);
  const username = options.get("username");
  const password = options.get("password");
  if (username === undefined || password === undefined)
    throw new Error(`${prefix}sasl.jaas.config must contain username="…" and password="…".`);
  const isToken = options.get("tokenauth")?.toLowerCase() === "true" && mechanism !== "PLAIN";
  return { mechanism, username, password, ...(isToken && { tokenAuth: true }) };
}
