/** Formats the name of a built-in type as PostgreSQL's `format_type` does, for the system catalog. */

/** `%` is the place of a modifier, unless that is last. */
const longNames: ReadonlyMap<string, string> = new Map(
  Object.entries({
    bool: "boolean",
    int2: "smallint",
    int4: "integer",
    int8: "bigint",
    float4: "real",
    float8: "double precision",
    char: '"char"',
    bpchar: "character",
    varchar: "character varying",
    time: "time% without time zone",
    timestamp: "timestamp% without time zone",
    timestamptz: "timestamp% with time zone",
  }),
);

/** `name` and `modifier` are as in `pg_type` and `pg_attribute`. So `varchar` and 14 give `character varying(10)`. */
export function formatBuiltInType(name: string, modifier: number): string {
  const [before, after = ""] = (longNames.get(name) ?? name).split("%");
  if (modifier < 0) return `${before}${after}`;
  if (name === "numeric") return `numeric(${(modifier - 4) >> 16},${(modifier - 4) & 0xffff})`;
  return `${before}(${name.endsWith("char") ? modifier - 4 : modifier & 0xffff})${after}`;
}
