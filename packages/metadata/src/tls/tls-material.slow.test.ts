/** Key stores are read in every format that Kafka supports; errors name the problem and how to fix it. */
import assert from "node:assert/strict";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { readTlsKeysAndCertificates } from "./tls-material.ts";
import { createTlsSettingLookup } from "./tls-options.ts";

const stores = join(import.meta.dirname, "testdata");
const files = { readWhole: async (path: string) => readFileSync(join(stores, path)) };
const read = (settings: Record<string, string>) =>
  readTlsKeysAndCertificates(
    files,
    createTlsSettingLookup((key) => settings[key]),
  );
const keystore = (location: string, more: Record<string, string> = {}) => ({
  "ssl.keystore.location": location,
  "ssl.keystore.password": "secret1",
  ...more,
});

test("PEM on a single line is parsed, as shells, environment variables and line continuations produce it", async () => {
  const { own } = await read(keystore("rsa.p12"));
  assert(own !== undefined);
  const oneLine = (pem: string) => pem.replaceAll("\n", " ");
  const inline = await read({
    "ssl.keystore.type": "PEM",
    "ssl.keystore.key": oneLine(own.key),
    "ssl.keystore.certificate.chain": oneLine(own.cert),
    "ssl.truststore.type": "PEM",
    "ssl.truststore.certificates": oneLine(own.cert),
  });
  const subjects = (pems: readonly string[]) => pems.map((pem) => new X509Certificate(pem).subject);
  assert.deepEqual(subjects([inline.own?.cert ?? ""]), subjects([own.cert]));
  assert.deepEqual(subjects((inline.ca ?? []) as readonly string[]), ["O=Acme\nCN=server", "CN=test authority"]);
});

test("keystores from keytool are read: current and legacy PKCS12, JKS and JCEKS", async () => {
  for (const [location, more] of [
    ["rsa.p12"],
    ["elliptic.p12"],
    ["legacy.p12"],
    ["rsa.jks"],
    ["elliptic.jceks"],
    ["key-password.jks", { "ssl.key.password": "keypass2" }],
  ] as const) {
    const { own } = await read(keystore(location, more));
    assert(own !== undefined, location);
    const chain = own.cert.split(/(?<=-----END CERTIFICATE-----)\n/).map((pem) => new X509Certificate(pem));
    assert.deepEqual(
      chain.map(({ subject }) => subject),
      ["O=Acme\nCN=server", "CN=test authority"],
      location,
    );
    assert(chain[0]?.checkPrivateKey(createPrivateKey(own.key)));
  }
});

test("truststores from keytool, which contain only certificates, are read", async () => {
  for (const location of ["trust.p12", "trust-legacy.p12", "trust.jks", "trust.jceks"]) {
    const { own, ca } = await read({ "ssl.truststore.location": location, "ssl.truststore.password": "secret1" });
    assert.equal(own, undefined);
    assert.deepEqual(ca?.map((pem) => new X509Certificate(pem).subject.split("\n").at(-1)).sort(), [
      "CN=server",
      "CN=test authority",
    ]);
  }
});

test("inline PEM in the SSL settings is read, also with an encrypted key", async () => {
  const { own } = await read(keystore("elliptic.p12"));
  assert(own !== undefined);
  const encrypted = createPrivateKey(own.key)
    .export({ type: "pkcs8", format: "pem", cipher: "aes-256-cbc", passphrase: "of the key" })
    .toString();
  const settings = {
    "ssl.keystore.type": "PEM",
    "ssl.keystore.key": encrypted,
    "ssl.keystore.certificate.chain": own.cert,
  };
  const again = await read({ ...settings, "ssl.key.password": "of the key" });
  assert.equal(again.own?.cert, own.cert);
  await assert.rejects(
    read(settings),
    /ssl\.keystore\.key: the private key is encrypted, but ssl\.key\.password is not set/,
  );
  await assert.rejects(read({ ...settings, "ssl.key.password": "guessed" }), /ssl\.key\.password is wrong/);
});

test("an unreadable keystore is reported with its location and a hint, and without secrets", async () => {
  const cases: readonly (readonly [Record<string, string>, RegExp])[] = [
    [keystore("missing.p12"), /ssl\.keystore\.location=missing\.p12 cannot be read: ENOENT/],
    [keystore("rsa.p12", { "ssl.keystore.password": "guessed" }), /rsa\.p12: its password is wrong/],
    [keystore("rsa.jks", { "ssl.keystore.password": "guessed" }), /rsa\.jks: its password is wrong/],
    [keystore("elliptic.jceks", { "ssl.keystore.password": "guessed" }), /elliptic\.jceks: its password is wrong/],
    [keystore("elliptic.jceks", { "ssl.key.password": "guessed" }), /ssl\.key\.password is wrong for its private key/],
    [keystore("key-password.jks"), /ssl\.key\.password is wrong for its private key/],
    [keystore("../tls-material.ts"), /not a PKCS12, JKS or JCEKS store/],
    [{ "ssl.keystore.location": "rsa.p12" }, /requires a password: ssl\.keystore\.password/],
    [keystore("rsa.p12", { "ssl.keystore.type": "PEM" }), /PEM stores have no password/],
    [{ "ssl.keystore.location": "rsa.p12", "ssl.keystore.type": "PEM" }, /rsa\.p12 contains no private key/],
    [keystore("trust.p12"), /trust\.p12 contains no private key/],
    [{ "ssl.keystore.key": "x" }, /ssl\.keystore\.certificate\.chain is missing/],
    [{ "ssl.truststore.certificates": "x" }, /ssl\.truststore\.type must be PEM/],
    [{ "ssl.truststore.certificates": "x", "ssl.truststore.type": "PEM" }, /certificates contains no certificates/],
  ];
  for (const [settings, expected] of cases) {
    await assert.rejects(read(settings), (error: Error) => {
      assert.match(error.message, expected);
      assert.doesNotMatch(error.message, /guessed|secret1|keypass/);
      return true;
    });
  }
});

test("a truststore without a password and a PKCS12 keystore with an empty password are read", async () => {
  for (const location of ["trust.jks", "trust.jceks", "trust-no-password.p12"])
    assert.equal(new Set((await read({ "ssl.truststore.location": location })).ca).size, 2, location);
  const { own } = await read(keystore("empty-password.p12", { "ssl.keystore.password": "" }));
  assert.equal(new X509Certificate(own?.cert ?? "").subject, "O=Acme\nCN=server");
});
