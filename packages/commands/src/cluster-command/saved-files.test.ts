/**
 * Files in the encodings of common editors and shells, also on Windows: with a byte-order mark, in UTF-16, with CRLF
 * line ends.
 */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the files have these, and not the program
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { after, test } from "node:test";
import { parseConnectorArguments } from "../connect/connector-file.ts";
import { readReassignmentFile } from "../reassignment/kafka-json.ts";
import { createLineParser } from "../records/produce-lines.ts";
import { loginFromOptions } from "../servers/access.ts";
import { readLines, stripBom } from "../terminal/lines.ts";
import { promptForSecret } from "../terminal/secret.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { clientOptionsFromFile } from "./client-properties.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-saved-"));
after(() => rmSync(directory, { recursive: true }));

const bigEndian = (text: string) => Buffer.from(text, "utf16le").swap16();

/** The encodings in which the text may be saved. */
const savings: Readonly<Record<string, (text: string) => Buffer>> = {
  "UTF-8": (text) => Buffer.from(text),
  "UTF-8 with a mark": (text) => Buffer.from(`\ufeff${text}`),
  "UTF-16": (text) => Buffer.from(`\ufeff${text}`, "utf16le"),
  "UTF-16, the other way round": (text) => bigEndian(`\ufeff${text}`),
};

const withReturns = (text: string) => text.replaceAll("\n", "\r\n");

function saved(content: Buffer): string {
  const file = join(directory, "file");
  writeFileSync(file, content);
  return file;
}

test("reassignment files and client configuration files are read regardless of encoding and line endings", async () => {
  const partitions = [{ topic: "orders", partition: 0, replicas: [1, 2] }];
  const json = withReturns(JSON.stringify({ version: 1, partitions }, null, 2));
  const properties = withReturns(
    'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=x required username="mia" password="secret";\n',
  );
  const withoutAMark = { "UTF-16 without a mark": (text: string) => Buffer.from(text, "utf16le") };
  for (const [name, save] of Object.entries({ ...savings, ...withoutAMark })) {
    assert.deepEqual(readReassignmentFile(saved(save(json))).partitions, partitions, name);
    assert.deepEqual(
      (await clientOptionsFromFile(saved(save(properties)))).sasl,
      { mechanism: "PLAIN", username: "mia", password: "secret" },
      name,
    );
  }
});

test("sasl.jaas.config can come from a config provider, and errors do not reveal the password", async () => {
  process.env.SAMSA_TEST_LOGIN = "very-secret";
  const provider =
    "config.providers=env\nconfig.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n";
  const login = 'sasl.jaas.config=x required username="mia" password="${env:SAMSA_TEST_LOGIN}";\n';
  const properties = (mechanism: string) =>
    saved(Buffer.from(`${provider}security.protocol=SASL_PLAINTEXT\nsasl.mechanism=${mechanism}\n${login}`));
  assert.deepEqual((await clientOptionsFromFile(properties("PLAIN"))).sasl, {
    mechanism: "PLAIN",
    username: "mia",
    password: "very-secret",
  });
  await assert.rejects(
    clientOptionsFromFile(properties("${env:SAMSA_TEST_LOGIN}")),
    /sasl\.mechanism=\$\{env:SAMSA_TEST_LOGIN\} is not/,
  );
});

test("a client file may have trailing and no-break spaces, but those in a password stay", async () => {
  const text =
    'security.protocol\u00a0=\u00a0SASL_PLAINTEXT \n \n\u00a0 sasl.mechanism=PLAIN\u00a0\nsasl.jaas.config=x\u00a0required \\\n username="mia"\u00a0password="a b "; \n';
  for (const save of [...Object.values(savings), (each: string) => Buffer.from(each, "latin1")])
    assert.deepEqual((await clientOptionsFromFile(saved(save(withReturns(text))))).sasl, {
      mechanism: "PLAIN",
      username: "mia",
      password: "a b ",
    });
});

test("a client file of librdkafka logs in with its password as it is written", async () => {
  const optionsOf = (...lines: string[]) =>
    clientOptionsFromFile(saved(Buffer.from(["security.protocol=sasl_plaintext", ...lines].join("\n"))));
  const password = String.raw`gr\nün=à"\u0041`;
  for (const key of ["sasl.mechanisms", "sasl.mechanism"])
    assert.deepEqual((await optionsOf(`${key}=SCRAM-SHA-512`, "sasl.username=mia", `sasl.password=${password}`)).sasl, {
      mechanism: "SCRAM-SHA-512",
      username: "mia",
      password,
    });
  await assert.rejects(optionsOf("sasl.username=mia"), /sasl\.mechanism is not set/);
  await assert.rejects(optionsOf("sasl.mechanisms=PLAIN"), /no login.*sasl\.jaas\.config, or sasl\.username/);
  await assert.rejects(optionsOf("sasl.mechanisms=PLAIN", "sasl.username=mia"), /sasl\.password must be set/);
});

test("a client file of librdkafka requests its OAuth token with its client id and secret", async (t) => {
  const server = createServer((request, response) =>
    response.end(JSON.stringify({ access_token: request.headers.authorization?.replace("Basic ", "") })),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/token`;
  const keys = [
    "method=oidc",
    "client.id=shop",
    "client.secret=book",
    `token.endpoint.url=${url}`,
    "extensions=pool=7",
  ];
  const lines = [
    "security.protocol=SASL_PLAINTEXT",
    "sasl.mechanisms=OAUTHBEARER",
    ...keys.map((key) => `sasl.oauthbearer.${key}`),
  ];
  const { sasl } = await clientOptionsFromFile(saved(Buffer.from(lines.join("\n"))));
  assert(sasl !== undefined && "token" in sasl && typeof sasl.token === "function");
  assert.deepEqual([await sasl.token(), sasl.extensions], [btoa("shop:book"), { pool: "7" }]);
});

test("a connector's file is read in the encoding that it has, or refused", () => {
  const patternOf = (name: string, content: Buffer): string | undefined => {
    writeFileSync(join(directory, name), content);
    return parseConnectorArguments(["prices", "file-source"], join(directory, name)).config.pattern;
  };
  const [json, properties] = ['{\u00a0"pattern": "Beträge"}\r\n', "pattern=Beträge\r\n"];
  for (const save of Object.values(savings))
    assert.deepEqual(
      [patternOf("a.json", save(json)), patternOf("a.properties", save(properties))],
      ["Beträge", "Beträge"],
    );
  assert.equal(patternOf("a.properties", Buffer.from(properties, "latin1")), "Beträge");
  assert.throws(() => patternOf("a.json", Buffer.from(json, "latin1")), /line 1 .* UTF-8/);
  assert.throws(() => patternOf("a.json", Buffer.from("null")), /one JSON object/);
});

test("a password file or a piped password may have a byte-order mark", async () => {
  for (const save of Object.values(savings)) {
    const content = save("grün\r\n");
    const terminal = { input: Readable.from([content]) } as unknown as Terminal;
    const { login } = await loginFromOptions({ user: "mia", passwordFile: saved(content) }, terminal, "UNSET");
    assert.deepEqual([login, await promptForSecret(terminal, "")], ["mia:grün", "grün"]);
  }
});

async function linesFrom(content: Buffer, chunkBytes: number): Promise<string[]> {
  async function* chunks() {
    for (let at = 0; at < content.length; at += chunkBytes) yield content.subarray(at, at + chunkBytes);
  }
  const lines: string[] = [];
  for await (const line of readLines(stripBom(chunks()))) lines.push(line.toString("latin1"));
  return lines;
}

test("samsa produce refuses input with the byte-order mark of UTF-16 that is not valid UTF-16", async () => {
  for (const hex of ["fffe610000d86200", "fffe610062"])
    await assert.rejects(linesFrom(Buffer.from(hex, "hex"), 1000), /not valid UTF-16/);
});

test("samsa produce refuses the name of a header that is not valid UTF-8", () => {
  const parse = createLineParser(new Map([["parse.headers", "true"]]));
  assert.throws(() => parse(Buffer.from("K\xf6ln:1\tvalue", "latin1"), 1), /header of line 1 is not valid UTF-8/);
});

test("samsa produce strips the byte-order mark and carriage returns from lines, and keeps all other bytes", async () => {
  const expected = ["ein Brötchen", "книга"].map((line) => Buffer.from(line).toString("latin1"));
  for (const [name, save] of Object.entries(savings))
    for (const chunkBytes of [1, 2, 5, 1000])
      assert.deepEqual(
        await linesFrom(save("ein Brötchen\r\nкнига\r\n"), chunkBytes),
        expected,
        `${name} by ${chunkBytes}`,
      );
  assert.deepEqual(await linesFrom(Buffer.from("a\xff\xfe\n\xef", "latin1"), 1), ["a\xff\xfe", "\xef"]);
  assert.deepEqual(await linesFrom(Buffer.from("a"), 1), ["a"]);
  assert.deepEqual(await linesFrom(Buffer.from("a\rb\r"), 1), ["a\rb"]);
  assert.deepEqual(await linesFrom(Buffer.from("a\rb\nc\rd"), 1), ["a\rb", "c\rd"]);
  assert.deepEqual(await linesFrom(Buffer.alloc(0), 1), []);
});
