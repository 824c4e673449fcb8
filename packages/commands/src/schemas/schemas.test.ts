/** `samsa schemas` with a registry, and with files as editors of all systems write them. */

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { messageOf } from "@samsa/env";
import { FakeSchemasTopic, openTestRegistry } from "@samsa/registry/testing";
import { createAuthenticator, createRegistryServer } from "@samsa/servers/registry";
import { Command } from "commander";
import { addClusterCommands } from "../cluster-commands.ts";
import type { Terminal } from "../terminal/terminal.ts";

const order = (...fields: readonly string[]) =>
  `{\r\n  "type": "record", "name": "Order",\r\n  "fields": [${fields.join(", ")}]\r\n}\r\n`;
const id = '{"name": "id", "type": "long"}';

test("samsa schemas registers schemas from files, and checks, shows and deletes them", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-schemas-"));
  await using registry = await openTestRegistry(new FakeSchemasTopic());
  const server = createRegistryServer({ registry, authenticate: createAuthenticator(undefined, "_schemas") });
  context.after(() => {
    rmSync(directory, { recursive: true });
    return server.close();
  });
  const address = await server.listen({ host: "127.0.0.1", port: 0 });
  const file = (name: string, content: string | Buffer) => {
    writeFileSync(join(directory, name), content);
    return join(directory, name);
  };
  const samsa = async (...args: readonly string[]) => {
    const output: string[] = [];
    const errors: string[] = [];
    const terminal: Terminal = {
      isOutputTty: false,
      isTyped: false,
      input: (async function* () {})(),
      write: (text) => void output.push(String(text)),
      writeMessage: (line) => void errors.push(line),
      writeError: (line) => void errors.push(line),
      onInterrupt: () => () => {},
    };
    const program = new Command("samsa").exitOverride();
    await addClusterCommands(program, terminal, (name) => name === "schemas");
    await program
      .parseAsync(["schemas", ...args, "--registry", address, "--timeout", "1000"], { from: "user" })
      .catch((error: unknown) => errors.push(messageOf(error)));
    return { output: output.join(""), stderr: errors.join("\n") };
  };

  const first = file("order.avsc", Buffer.concat([Buffer.of(0xff, 0xfe), Buffer.from(order(id), "utf16le")]));
  assert.deepEqual(await samsa("register", "orders-value", first), {
    output: "orders-value version 1, id 1\n",
    stderr: "",
  });
  const needy = file("needy.avsc", `\ufeff${order(id, '{"name": "must", "type": "string"}')}`);
  assert.match((await samsa("check", "orders-value", needy)).stderr, /does not accept this schema:\n.*must/);
  assert.match((await samsa("register", "orders-value", needy)).stderr, /incompatible/);
  assert.equal((await samsa("level", "orders-value", "none")).output, "NONE\n");
  assert.equal((await samsa("register", "orders-value", needy)).output, "orders-value version 2, id 2\n");
  assert.equal((await samsa("level", "orders-value", "default")).output, "BACKWARD\n");
  assert.match((await samsa("level", "orders-value", "backwards")).stderr, /expected one of: NONE, BACKWARD,/);
  assert.match((await samsa("level", "FUL")).stderr, /neither a subject nor a compatibility level; did you mean FULL/);
  const customer = file("customer.proto", 'syntax = "proto3";\r\nmessage Customer { int64 id = 1; }\r\n');
  assert.equal((await samsa("register", "customer", customer)).output, "customer version 1, id 3\n");
  const sale = file("sale.proto", 'syntax = "proto3"; import "customer.proto"; message Sale { Customer who = 1; }');
  const reference = ["--reference", "customer.proto=customer:1"];
  assert.equal((await samsa("register", "sales-value", sale, ...reference)).output, "sales-value version 1, id 4\n");
  assert.match(
    (await samsa("register", "sales-value", file("sale.txt", ""))).stderr,
    /Set its type with --type AVRO, JSON or PROTOBUF/,
  );
  const commented = file("order.json", `// the orders\r\n${order(id)}`);
  assert.equal(
    (await samsa("register", "copy", commented)).output,
    "copy version 1, id 1\n",
    "Avro, whatever its ending",
  );
  assert.equal((await samsa("register", "copy", file("order.txt", order(id)), "--type", "avro")).stderr, "");
  await samsa("delete", "copy", "--permanent", "--yes");
  const latin1 = file("latin1.avsc", Buffer.from(order('{"name": "id", "type": "long", "doc": "Ålesund"}'), "latin1"));
  assert.match((await samsa("register", "copy", latin1)).stderr, /line 3 has a character that is not UTF-8/);
  assert.match(
    (await samsa("register", "copy", file("empty.proto", "\r\n"))).stderr,
    /empty.proto cannot be read: it is/,
  );
  assert.equal(
    (await samsa()).output,
    "SUBJECT       VERSION  ID  TYPE\ncustomer            1   3  PROTOBUF\norders-value        2   2  AVRO\nsales-value         1   4  PROTOBUF\n",
  );
  assert.match((await samsa("show", "orders-value", "--version", "1")).output, /^\{\n {2}"/);
  const shown = JSON.parse((await samsa("show", "customer", "--json")).output);
  assert.partialDeepStrictEqual(shown, { subject: "customer", id: 3 });
  assert.match((await samsa("delete", "customer")).stderr, /sales-value version 1 refers to it/);
  assert.match((await samsa("delete", "orders-value", "--permanent")).stderr, /--yes/);
  const deleted = await samsa("delete", "orders-value", "--permanent", "--yes");
  assert.equal(deleted.output, "Deleted orders-value version 1, orders-value version 2.\n");
  assert.match((await samsa("show", "orders-value")).stderr, /Subject 'orders-value' not found/);
});
