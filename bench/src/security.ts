/**
 * `npm run bench -- security`: the CPU of produce and fetch over TLS, compared with Apache Kafka. Both brokers use the
 * same certificate and the same client, librdkafka.
 */
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { install } from "@samsa/interop-tests/install";
import { type BrokerKind, freePorts, removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { makeCertificate } from "../../packages/samsa/src/security/make-certificate.ts";
import { compareWithKafka } from "./beside-kafka.ts";
import { createBenchTopic, type Measurements, runLoad, type TransferResult } from "./broker-turn.ts";
import { Broker } from "./brokers.ts";
import { securityRows } from "./rows.ts";

const recordBytes = 1024;
const sizes = {
  full: { rounds: 3, warmBytes: 1e9, bytes: 3e9 },
  quick: { rounds: 1, warmBytes: 3e8, bytes: 1e9 },
} as const;

export async function runSecurityBench(name: keyof typeof sizes): Promise<void> {
  const { rounds, ...size } = sizes[name];
  install(["kafka", "python"]);
  const certificate = await writeCertificate();
  await compareWithKafka({ name, rounds, rows: securityRows }, (kind) => measure(kind, certificate, size));
}

interface CertificateFiles {
  /** The private key and its certificate. */
  readonly store: string;
  readonly authority: string;
}

export async function writeCertificate(): Promise<CertificateFiles> {
  const { cert, key } = await makeCertificate({ name: "node", days: 1, hosts: ["127.0.0.1"], isAuthority: true });
  const files = { store: join(tmpdir(), "node.pem"), authority: join(tmpdir(), "ca.pem") };
  writeFileSync(files.store, key + cert);
  writeFileSync(files.authority, cert);
  return files;
}

export function tlsNodeProperties(
  [open, encrypted, controller]: readonly string[],
  certificate: CertificateFiles,
): Record<string, string> {
  const clients = `PLAINTEXT://${open},SSL://${encrypted}`;
  return {
    listeners: `${clients},CONTROLLER://${controller}`,
    "advertised.listeners": clients,
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT",
    "inter.broker.listener.name": "PLAINTEXT",
    "controller.quorum.voters": `1@${controller}`,
    "ssl.keystore.type": "PEM",
    "ssl.keystore.location": certificate.store,
  };
}

/** Topics are created on a listener without TLS. */
async function measure(
  kind: BrokerKind,
  certificate: CertificateFiles,
  { warmBytes, bytes }: { readonly warmBytes: number; readonly bytes: number },
): Promise<Measurements> {
  const addresses = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const [open, encrypted] = addresses;
  const properties = tlsNodeProperties(addresses, certificate);
  const setup = { ...(await setUpNode({ formatBy: kind, properties })), bootstrap: String(open) };
  const broker = new Broker(kind, setup);
  const settings = ["security.protocol=ssl", `ssl.ca.location=${certificate.authority}`];
  const moveAll = async (name: string, size: number): Promise<Measurements> => {
    await createBenchTopic(broker, name);
    const [produced, produceCpu] = await broker.cpuOf(() =>
      runLoad<TransferResult>("produce", String(encrypted), name, size, recordBytes, ...settings),
    );
    const [fetched, fetchCpu] = await broker.cpuOf(() =>
      runLoad<TransferResult>("consume", String(encrypted), name, produced.records, ...settings),
    );
    return new Map([
      ["encryptedProduceCpu", produceCpu / (produced.bytes / 1e9)],
      ["encryptedFetchCpu", fetchCpu / (fetched.bytes / 1e9)],
    ]);
  };
  try {
    await broker.ready();
    await broker.warmUp((step) => moveAll(`warm${step}`, warmBytes));
    return await moveAll("encrypted", bytes);
  } finally {
    await broker.stop();
    removeSetup(setup);
  }
}
