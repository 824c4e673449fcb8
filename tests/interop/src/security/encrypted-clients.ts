/** Clients, including Samsa's own, that connect to a broker with TLS and list its topics. */
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Admin } from "@platformatic/kafka";
import { Kafka as Samsa } from "@samsa/client";
import kafkajs from "kafkajs";
import type { CertificateAndKey } from "../../../../packages/samsa/src/security/make-certificate.ts";
import { paths } from "../install.ts";
import { run } from "../processes.ts";
import { runKafkaTool } from "../targets.ts";

export interface TrustConfig {
  /** The CA that the client trusts, as PEM. */
  readonly ca: string;
  /** The client's own certificate. */
  readonly own?: CertificateAndKey | undefined;
}

export interface EncryptedClient {
  readonly name: string;
  /** Rejects with the client's output if it cannot connect. `directory` is for its files. */
  listTopics(bootstrap: string, trust: TrustConfig, directory: string): Promise<void>;
}

function written(directory: string, text: string): string {
  const file = join(directory, randomUUID());
  writeFileSync(file, text);
  return file;
}

/** Writes the `--command-config` file for Apache Kafka's tools and `samsa`, and returns its path. */
export function clientProperties(directory: string, { ca, own }: TrustConfig): string {
  const lines = [
    "security.protocol=SSL",
    "ssl.truststore.type=PEM",
    `ssl.truststore.location=${written(directory, ca)}`,
    ...(own === undefined
      ? []
      : ["ssl.keystore.type=PEM", `ssl.keystore.location=${written(directory, own.key + own.cert)}`]),
  ];
  return written(directory, `${lines.join("\n")}\n`);
}

const java: EncryptedClient = {
  name: "Java's client",
  async listTopics(bootstrap, trust, directory) {
    const file = clientProperties(directory, trust);
    const args = ["--bootstrap-server", bootstrap, "--command-config", file, "--list"];
    const { text, exitCode } = await runKafkaTool("org.apache.kafka.tools.TopicCommand", args);
    if (exitCode !== 0) throw new Error(text);
  },
};

const librdkafka: EncryptedClient = {
  name: "librdkafka",
  async listTopics(bootstrap, { ca, own }, directory) {
    const script = join(import.meta.dirname, "..", "..", "clients", "encrypted.py");
    const shown = own === undefined ? [] : [`ssl.certificate.pem=${own.cert}`, `ssl.key.pem=${own.key}`];
    const args = [script, bootstrap, "security.protocol=SSL", `ssl.ca.location=${written(directory, ca)}`, ...shown];
    const { stdout, stderr, exitCode } = await run(paths.python, args, { exitCodes: [0, 1] });
    if (exitCode !== 0) throw new Error(`${stdout}${stderr}`);
  },
};

const kafkaJs: EncryptedClient = {
  name: "kafkajs",
  async listTopics(bootstrap, { ca, own }) {
    const kafka = new kafkajs.Kafka({
      clientId: "interop",
      brokers: [bootstrap],
      logLevel: kafkajs.logLevel.NOTHING,
      retry: { retries: 0 },
      ssl: { ca, ...own },
    });
    const admin = kafka.admin();
    try {
      await admin.connect();
      await admin.listTopics();
    } finally {
      await admin.disconnect();
    }
  },
};

const platformatic: EncryptedClient = {
  name: "@platformatic/kafka",
  async listTopics(bootstrap, { ca, own }) {
    const admin = new Admin({ clientId: "interop", bootstrapBrokers: [bootstrap], retries: 0, tls: { ca, ...own } });
    try {
      await admin.listTopics();
    } finally {
      await admin.close();
    }
  },
};

const samsa: EncryptedClient = {
  name: "Samsa's client",
  async listTopics(brokers, { ca, own }) {
    await using kafka = new Samsa({ brokers, tls: { ca, ...own } });
    await kafka.admin().topics.list();
  },
};

export const encryptedClients: readonly EncryptedClient[] = [java, librdkafka, kafkaJs, platformatic, samsa];
