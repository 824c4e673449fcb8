/**
 * Every client connects to a broker with TLS, with and without a client certificate. A wrong certificate on either side
 * and a wrong host name are reported at once. Certificates are replaced under load without errors.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { connect } from "node:tls";
import { inspect } from "node:util";
import { Kafka } from "@samsa/client";
import { type CertificateAndKey, makeCertificate } from "../../../../packages/samsa/src/security/make-certificate.ts";
import {
  brokerUnderTest,
  freePorts,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  runKafkaTool,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { clientProperties, encryptedClients, type TrustConfig } from "./encrypted-clients.ts";

/** How long a refused connection may take; most of it is the start of a JVM or Python. */
const atOnceMs = 30_000;
const days = 2;

let setup: NodeSetup;
let broker: RunningBroker;
let authority: CertificateAndKey;
let client: CertificateAndKey;
/** Signed by a CA that the node does not trust. */
let untrusted: CertificateAndKey;
/** The listener without client certificates, and the one that requires them. */
let open = "";
let strict = "";
let certificates = "";
let keystore = "";

/** The certificate is valid for 127.0.0.1 but not for localhost. */
async function writeNodeCertificate(): Promise<void> {
  const { cert, key } = await makeCertificate({ name: "node", days, hosts: ["127.0.0.1"], issuer: authority });
  writeFileSync(`${keystore}.new`, key + cert);
  renameSync(`${keystore}.new`, keystore);
}

before(async () => {
  authority = await makeCertificate({ name: "authority", days, isAuthority: true });
  client = await makeCertificate({ name: "client", days, issuer: authority });
  untrusted = await makeCertificate({ name: "stranger", days, isAuthority: true });
  const [openPort, strictPort, controllerPort] = await freePorts(3);
  open = `127.0.0.1:${openPort}`;
  strict = `127.0.0.1:${strictPort}`;
  const listeners = `OPEN://${open},STRICT://${strict}`;
  certificates = mkdtempSync(join(tmpdir(), "samsa-certificates-"));
  keystore = join(certificates, "node.pem");
  const truststore = join(certificates, "ca.pem");
  writeFileSync(truststore, authority.cert);
  await writeNodeCertificate();
  setup = await setUpNode({
    properties: {
      listeners: `${listeners},CONTROLLER://127.0.0.1:${controllerPort}`,
      "advertised.listeners": listeners,
      "controller.quorum.voters": `1@127.0.0.1:${controllerPort}`,
      "listener.security.protocol.map": "OPEN:SSL,STRICT:SSL,CONTROLLER:SSL",
      "inter.broker.listener.name": "STRICT",
      "ssl.keystore.type": "PEM",
      "ssl.keystore.location": keystore,
      "ssl.truststore.type": "PEM",
      "ssl.truststore.location": truststore,
      "listener.name.strict.ssl.client.auth": "required",
      "listener.name.controller.ssl.client.auth": "required",
    },
  });
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
  if (certificates !== "") rmSync(certificates, { recursive: true });
});

for (const { name, listTopics } of encryptedClients) {
  describe(name, () => {
    const isRefused = async (bootstrap: string, trust: TrustConfig) => {
      const startedMs = performance.now();
      const error = await listTopics(bootstrap, trust, setup.directory).then(
        () => assert.fail("it was let in"),
        (reason: unknown) => inspect(reason),
      );
      assert.match(error, /ssl|tls|certificate|handshake|alert|altname/i);
      assert(performance.now() - startedMs < atOnceMs, `at once: ${error}`);
    };
    test(`${name} connects over TLS with and without a client certificate`, async () => {
      await listTopics(open, { ca: authority.cert }, setup.directory);
      await listTopics(strict, { ca: authority.cert, own: client }, setup.directory);
    });
    test(`${name} rejects a broker certificate from an unknown CA`, () => isRefused(open, { ca: untrusted.cert }));
    test(`${name} rejects a broker certificate for another host name`, () =>
      isRefused(open.replace("127.0.0.1", "localhost"), { ca: authority.cert }));
    test(`${name} gets an error if its certificate is invalid or missing`, async () => {
      await isRefused(strict, { ca: authority.cert, own: untrusted });
      await isRefused(strict, { ca: authority.cert });
    });
  });
}

test("openssl verifies the certificate chain with TLS 1.2 and 1.3", () => {
  for (const version of ["-tls1_2", "-tls1_3"]) {
    const file = join(setup.directory, "authority.pem");
    writeFileSync(file, authority.cert);
    const args = ["s_client", "-connect", open, "-CAfile", file, "-verify_return_error", version];
    assert.match(String(execFileSync("openssl", args, { input: "", stdio: "pipe" })), /Verify return code: 0 \(ok\)/);
  }
});

/** The serial number of the node's certificate on a new connection. */
function shownSerial(): Promise<string> {
  const [host, port] = open.split(":");
  return new Promise((resolve, reject) => {
    const socket = connect({ host: host ?? "", port: Number(port), ca: authority.cert }, () => {
      resolve(socket.getPeerCertificate().serialNumber);
      socket.destroy();
    });
    socket.on("error", reject);
  });
}

test("certificates are replaced under load without client errors", async () => {
  let isOver = false;
  let sent = 0;
  const load = async () => {
    while (!isOver) {
      // Each round uses new connections.
      await using kafka = new Kafka({ brokers: strict, tls: { ca: authority.cert, ...client } });
      const producer = kafka.producer();
      for (let count = 0; count < 20; count++) await producer.send("renewed", { value: String(sent++) });
    }
  };
  const loads = Promise.all([load(), load()]);
  loads.catch(() => {});
  try {
    await renewTwice();
  } finally {
    isOver = true;
    await loads;
  }
  assert(sent > 0);
});

async function renewTwice(): Promise<void> {
  const file = clientProperties(setup.directory, { ca: authority.cert, own: client });
  for (let round = 0; round < 2; round++) {
    const before = await shownSerial();
    await writeNodeCertificate();
    const change = ["open", "strict"].map((name) => `listener.name.${name}.ssl.keystore.location=${keystore}`);
    const args = ["--bootstrap-server", strict, "--command-config", file, "--entity-type", "brokers"];
    const { text, exitCode } = await runKafkaTool("kafka.admin.ConfigCommand", [
      ...args,
      ...["--entity-name", "1", "--alter", "--add-config", change.join()],
    ]);
    assert.equal(exitCode, 0, text);
    const startedMs = performance.now();
    while ((await shownSerial()) === before) assert(performance.now() - startedMs < atOnceMs, "it is not renewed");
  }
}
