/**
 * Nodes of both kinds with SASL_SSL on every listener: brokers authenticate to each other with SCRAM, controllers with
 * PLAIN, and every operation needs an ACL. Each user has separate files for its secrets.
 */
import { randomBytes } from "node:crypto";
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "node:tls";
import type { KafkaOptions } from "@samsa/client";
import { type CertificateAndKey, makeCertificate } from "../../../../packages/samsa/src/security/make-certificate.ts";
import { SecretLeakDetector } from "../../../../packages/samsa/src/security/secret-leak-detector.ts";

const certificateDays = 2;
const modules = "org.apache.kafka.common.security";
const mechanism = "SCRAM-SHA-512";

export interface User {
  readonly name: string;
  readonly password: string;
}

export class SecuredNodes {
  /** Random secrets, so that a search for them in logs has no false matches. */
  readonly node: User = { name: "node", password: newSecret() };
  readonly admin: User = { name: "admin", password: newSecret() };
  readonly directory: string;
  readonly #authority: CertificateAndKey;
  readonly #privateKeys: string[] = [];

  private constructor(authority: CertificateAndKey) {
    this.#authority = authority;
    this.directory = mkdtempSync(join(tmpdir(), "samsa-secured-"));
    writeFileSync(this.#caFile, authority.cert);
  }

  static async create(ids: readonly number[]): Promise<SecuredNodes> {
    const nodes = new SecuredNodes(
      await makeCertificate({ name: "authority", days: certificateDays, isAuthority: true }),
    );
    for (const id of ids) await nodes.renew(id);
    return nodes;
  }

  get #caFile(): string {
    return join(this.directory, "ca.pem");
  }

  keystore(id: number): string {
    return join(this.directory, `node-${id}.pem`);
  }

  /** Replaces the node's certificate. With negative `days` the new one has already expired. */
  async renew(id: number, days: number = certificateDays): Promise<void> {
    const { cert, key } = await makeCertificate({ name: "node", days, hosts: ["127.0.0.1"], issuer: this.#authority });
    this.#privateKeys.push(key);
    const file = this.keystore(id);
    writeFileSync(`${file}.new`, key + cert);
    renameSync(`${file}.new`, file);
  }

  /** Options of `storage format` that create the users that the nodes need before the first election. */
  get formatArgs(): readonly string[] {
    return [this.node, this.admin].flatMap(({ name, password }) => [
      "--add-scram",
      `${mechanism}=[name=${name},password=${password}]`,
    ]);
  }

  /** Settings for listeners with these names. The first is for clients and brokers, the second for controllers. */
  settings(id: number, [clients, controllers]: readonly [string, string]): Record<string, string> {
    const { name, password } = this.node;
    const login = `username="${name}" password="${password}"`;
    const plain = `${modules}.plain.PlainLoginModule required ${login} user_${name}="${password}";`;
    return {
      "listener.security.protocol.map": `${clients}:SASL_SSL,${controllers}:SASL_SSL`,
      "inter.broker.listener.name": clients,
      "sasl.enabled.mechanisms": mechanism,
      "sasl.mechanism.inter.broker.protocol": mechanism,
      "sasl.mechanism.controller.protocol": "PLAIN",
      [`listener.name.${clients.toLowerCase()}.${mechanism.toLowerCase()}.sasl.jaas.config`]: `${modules}.scram.ScramLoginModule required ${login};`,
      [`listener.name.${controllers.toLowerCase()}.sasl.enabled.mechanisms`]: "PLAIN",
      [`listener.name.${controllers.toLowerCase()}.plain.sasl.jaas.config`]: plain,
      "ssl.keystore.type": "PEM",
      "ssl.keystore.location": this.keystore(id),
      "ssl.truststore.type": "PEM",
      "ssl.truststore.location": this.#caFile,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": `User:${name};User:${this.admin.name}`,
    };
  }

  /** Options for Samsa's client. */
  clientOptions({ name, password }: User): Pick<KafkaOptions, "tls" | "sasl"> {
    return { tls: { ca: this.#authority.cert }, sasl: { mechanism, username: name, password } };
  }

  /** Writes the `--command-config` file for Apache Kafka's tools and `samsa`, and returns its path. */
  clientFile({ name, password }: User): string {
    return this.#written(`${name}.properties`, [
      "security.protocol=SASL_SSL",
      `sasl.mechanism=${mechanism}`,
      `sasl.jaas.config=${modules}.scram.ScramLoginModule required username="${name}" password="${password}";`,
      "ssl.truststore.type=PEM",
      `ssl.truststore.location=${this.#caFile}`,
      // By default Kafka's verifiable producer does not retry.
      "retries=2147483647",
    ]);
  }

  /** Writes the configuration file for librdkafka, and returns its path. */
  librdkafkaFile({ name, password }: User): string {
    return this.#written(`${name}.librdkafka`, [
      "security.protocol=SASL_SSL",
      `sasl.mechanism=${mechanism}`,
      `sasl.username=${name}`,
      `sasl.password=${password}`,
      `ssl.ca.location=${this.#caFile}`,
    ]);
  }

  /** Searches for secrets that must not be in logs or responses. */
  secretSearch(others: readonly User[]): SecretLeakDetector {
    const search = new SecretLeakDetector();
    for (const { name, password } of [this.node, this.admin, ...others])
      search.add(`the password of ${name}`, password);
    for (const [at, key] of this.#privateKeys.entries()) search.addKey(`private key ${at}`, key);
    return search;
  }

  /** The serial number of the node's certificate on a new connection to that port. */
  shownSerial(port: number): Promise<string> {
    return new Promise((resolve, reject) => {
      const socket = connect({ host: "127.0.0.1", port, ca: this.#authority.cert }, () => {
        resolve(socket.getPeerCertificate().serialNumber);
        socket.destroy();
      });
      socket.on("error", reject);
    });
  }

  remove(): void {
    rmSync(this.directory, { recursive: true });
  }

  #written(name: string, lines: readonly string[]): string {
    const file = join(this.directory, name);
    writeFileSync(file, `${lines.join("\n")}\n`);
    return file;
  }
}

export function newSecret(): string {
  return randomBytes(12).toString("hex");
}
