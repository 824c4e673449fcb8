/** The statement log has types as text, so each must be read back as it was. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readPostgresqlType } from "../parser/postgresql-types.ts";
import { TokenReader } from "../parser/token-reader.ts";
import { formatPostgresqlType, printPostgresqlType } from "./postgresql-types.ts";
import { resolveType } from "./resolve-type.ts";
import type { SqlType } from "./sql-type.ts";

const typeOf = (text: string): SqlType => resolveType(readPostgresqlType(new TokenReader(text)), new Map());

test("a type of PostgreSQL has its short name, and is the same after it was printed", () => {
  const names = {
    INT2: "smallint",
    "float(10)": "real",
    float: "double precision",
    decimal: "numeric",
    "numeric(10)": "numeric(10,0)",
    "character varying(20)[3][]": "varchar(20)[]",
    character: "char(1)",
    bpchar: "bpchar",
    "timestamp(3) without time zone": "timestamp(3)",
    "timestamp with time zone ARRAY": "timestamptz[]",
    "time with time zone": "timetz",
    "pg_catalog.interval": "interval",
    inet: "inet",
    "vector(3)": "vector(3)",
    "OPAQUE 'my type'[]": "my type[]",
    "ENUM 'Level' ('low', 'it''s')": "Level",
    "ARRAY<ARRAY<date>>": "date[][]",
    "STRUCT<a jsonb, b MAP<text, uuid[]>>": "STRUCT<A jsonb, B MAP<text, uuid[]>>",
  };
  for (const [text, name] of Object.entries(names)) {
    assert.equal(formatPostgresqlType(typeOf(text)), name);
    assert.deepEqual(typeOf(printPostgresqlType(typeOf(text))), typeOf(text));
  }
});

test("a type with a wrong modifier or a repeated label is refused", () => {
  assert.throws(() => typeOf("uuid(3)"), /uuid takes no length/);
  assert.throws(() => typeOf("varchar(0)"), /from 1 to/);
  assert.throws(() => typeOf("ENUM ('a', 'a')"), /'a' twice/);
});
