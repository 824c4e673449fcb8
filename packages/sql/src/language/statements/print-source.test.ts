/** The statement that DESCRIBE shows creates the same stream or table again. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { TestService } from "../../testing/test-service.ts";
import { FunctionRegistry } from "../expressions/calls/registry.ts";
import { builtInFunctions } from "../functions/built-in.ts";
import type { DataSource } from "../sources/source.ts";
import { printSourceDefinition } from "./print-source.ts";
import { parseStatements } from "./read-statements.ts";

const functions = new FunctionRegistry(builtInFunctions(createRealWorld({ logger: silentLogger })));

function made(text: string): DataSource {
  const service = new TestService(functions);
  for (const statement of parseStatements(text)) service.run(statement);
  const [source] = service.catalogue.sources.values();
  assert(source !== undefined);
  return source;
}

for (const [what, text] of [
  [
    "all that a stream may have",
    `CREATE STREAM \`a\`\`b\` (\`select\` INT KEY, "__proto__" DECIMAL(5, 2), h ARRAY<STRUCT<key STRING, value BYTES>> HEADERS, \`at\` STRING)
    WITH (KAFKA_TOPIC = 'it''s', KEY_FORMAT = 'JSON', VALUE_FORMAT = 'DELIMITED', VALUE_DELIMITER = 'TAB', TIMESTAMP = '\`at\`', TIMESTAMP_FORMAT = 'yyyy-MM-dd''T''HH');`,
  ],
  [
    "windows",
    "CREATE TABLE t (a INT PRIMARY KEY, b INT) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', WRAP_SINGLE_VALUE = FALSE, WINDOW_TYPE = 'HOPPING', WINDOW_SIZE = '90 SECONDS');",
  ],
  [
    "no key",
    "CREATE SOURCE STREAM s (h BYTES HEADER('it''s'), b MAP<STRING, ARRAY<INT>>) WITH (KAFKA_TOPIC = 's', KEY_FORMAT = 'NONE', VALUE_FORMAT = 'JSON');",
  ],
  [
    "an added column",
    "CREATE STREAM s (b INT) WITH (KAFKA_TOPIC = 's', VALUE_FORMAT = 'JSON'); ALTER STREAM s ADD COLUMN c STRUCT<d DATE>;",
  ],
] as const)
  test(`a stream or table round-trips through its CREATE statement: ${what}`, () => {
    const source = made(text);
    assert.deepEqual(made(`${printSourceDefinition(source)};`), source);
  });
