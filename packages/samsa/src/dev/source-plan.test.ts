/** The connector that `samsa dev` creates. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseDescription } from "@samsa/commands/deploy";
import { printFirstDescription } from "./first-description.ts";
import { planSource, type SourcePlan, type TableSelection, withOptionNames } from "./source-plan.ts";

const plan = (url: string, selection: TableSelection = {}): SourcePlan =>
  planSource(
    new URL(url),
    parseDescription(printFirstDescription("shop", "postgresql", new URL(url), selection)),
    (path) => `text of ${path}`,
  );

test("the stored configuration has neither the password nor a key, and its slot is temporary", () => {
  const { config, secrets, mainSchema } = plan(
    "postgres://app:hunter2@db/x?sslcert=a.crt&schema=shop&sslkey=a%20b.key",
  );
  assert.doesNotMatch(JSON.stringify(config), /hunter2|text of/);
  assert.deepEqual(secrets, {
    SAMSA_DEV_URL: "postgres://app:hunter2@db/x?schema=shop",
    SAMSA_DEV_SSLCERT: "text of a.crt",
    SAMSA_DEV_SSLKEY: "text of a b.key",
  });
  assert.deepEqual([config["slot.temporary"], config.profile, mainSchema], ["true", "copy", "shop"]);
});

test("sslcert without a key is the CA, as in Prisma", () => {
  assert.equal(plan("postgres://db/x?sslcert=ca.pem").secrets.SAMSA_DEV_SSLROOTCERT, "text of ca.pem");
});

test("--exclude takes names with wildcards", () => {
  const { config } = plan("mysql://db/x", { exclude: ["log_*", "old.a+b"] });
  const excluded = new RegExp(`^(?:${config["table.exclude.list"]?.replaceAll(",", "|")})$`);
  const names = ["x.log_1", "x.blog_1", "old.a+b", "x.a+b", "x.users"];
  assert.deepEqual(
    names.filter((name) => !excluded.test(name)),
    ["x.blog_1", "x.a+b", "x.users"],
  );
  assert.throws(() => plan("mysql://db/x", { schema: ["a"] }), /--schema needs PostgreSQL/);
});

test("the options for columns take a table with or without its schema, and their errors name the option", () => {
  const { config } = plan("mysql://db/x", { column: ["users.name", "a.posts.*"], excludeColumn: ["*.pass*"] });
  assert.equal(config["column.include.list"], String.raw`.*\.users\.name,a\.posts\..*`);
  assert.equal(
    withOptionNames("column.exclude.list", `${config["column.exclude.list"]} matches nothing, so`),
    "--exclude-column *.pass* matches no column.",
  );
  assert.throws(() => plan("mysql://db/x", { excludeColumn: ["password"] }), /password lacks its table/);
});

test("Supabase's own schemas are left out only there, and only without --schema", () => {
  const supabase = "postgres://db.project.supabase.co/postgres";
  assert.match(plan(supabase).config["schema.exclude.list"] ?? "", /^auth,/);
  for (const { config } of [plan("postgres://db/x"), plan(supabase, { schema: ["auth"] })])
    assert.equal(config["schema.exclude.list"], undefined);
});

test("the topics have the names of production, whose connection and slot do not apply", () => {
  const sourceConfig = {
    url: "postgres://prod/x",
    "database.password": "p",
    "slot.name": "s",
    "decimal.handling.mode": "double",
  };
  const { config } = planSource(new URL("postgres://db/x"), { name: "shop", sourceConfig }, String);
  assert.deepEqual([config["topic.prefix"], config["decimal.handling.mode"]], ["shop", "double"]);
  assert.doesNotMatch(JSON.stringify(config), /prod\/|database\.password|slot\.name/);
});
