/** Clients, including Samsa's own, that log in to a broker and list its topics. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Admin } from "@platformatic/kafka";
import { Kafka as Samsa } from "@samsa/client";
import kafkajs from "kafkajs";
import { paths } from "../install.ts";
import { run } from "../processes.ts";
import { runKafkaTool } from "../targets.ts";

export interface Login {
  readonly mechanism: "PLAIN" | "SCRAM-SHA-256" | "SCRAM-SHA-512";
  readonly username: string;
  readonly password: string;
}

export interface LoginClient {
  readonly name: string;
  /** Matches the client's error message for a refused login. */
  readonly refusal: RegExp;
  /** Rejects with the client's output if it is refused. `directory` is for its files. */
  listTopics(bootstrap: string, login: Login, directory: string): Promise<void>;
}

/** Writes the `--command-config` file for Apache Kafka's tools and `samsa`, and returns its path. */
export function clientProperties(directory: string, { mechanism, username, password }: Login): string {
  const module = mechanism === "PLAIN" ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
  const file = join(directory, `${mechanism}-${username}-${password.length}.properties`);
  const lines = [
    "security.protocol=SASL_PLAINTEXT",
    `sasl.mechanism=${mechanism}`,
    `sasl.jaas.config=org.apache.kafka.common.security.${module} required username="${username}" password="${password}";`,
  ];
  writeFileSync(file, `${lines.join("\n")}\n`);
  return file;
}

const java: LoginClient = {
  name: "Java's client",
  refusal: /SaslAuthenticationException: Authentication failed/,
  async listTopics(bootstrap, login, directory) {
    const file = clientProperties(directory, login);
    const args = ["--bootstrap-server", bootstrap, "--command-config", file, "--list"];
    const { text, exitCode } = await runKafkaTool("org.apache.kafka.tools.TopicCommand", args);
    if (exitCode !== 0) throw new Error(text);
  },
};

const librdkafka: LoginClient = {
  name: "librdkafka",
  refusal: /SASL authentication error: .*Authentication failed/i,
  async listTopics(bootstrap, { mechanism, username, password }) {
    const script = join(import.meta.dirname, "..", "..", "clients", "login.py");
    const args = [script, bootstrap, mechanism, username, password];
    const { stdout, stderr, exitCode } = await run(paths.python, args, { exitCodes: [0, 1] });
    if (exitCode !== 0) throw new Error(`${stdout}${stderr}`);
  },
};

const kafkaJs: LoginClient = {
  name: "kafkajs",
  refusal: /KafkaJSSASLAuthenticationError.*authentication failed/i,
  async listTopics(bootstrap, { mechanism, username, password }) {
    const name = mechanism.toLowerCase() as "plain" | "scram-sha-256" | "scram-sha-512";
    const kafka = new kafkajs.Kafka({
      clientId: "interop",
      brokers: [bootstrap],
      logLevel: kafkajs.logLevel.NOTHING,
      sasl: { mechanism: name as "plain", username, password },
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

const platformatic: LoginClient = {
  name: "@platformatic/kafka",
  refusal: /SASL authentication failed/i,
  async listTopics(bootstrap, { mechanism, username, password }) {
    const admin = new Admin({
      clientId: "interop",
      bootstrapBrokers: [bootstrap],
      retries: 0,
      sasl: { mechanism, username, password },
    });
    try {
      await admin.listTopics();
    } finally {
      await admin.close();
    }
  },
};

const samsa: LoginClient = {
  name: "Samsa's client",
  refusal: /authentication with .* failed/,
  async listTopics(brokers, sasl) {
    await using kafka = new Samsa({ brokers, sasl });
    await kafka.admin().topics.list();
  },
};

export const loginClients: readonly LoginClient[] = [java, librdkafka, kafkaJs, platformatic, samsa];
