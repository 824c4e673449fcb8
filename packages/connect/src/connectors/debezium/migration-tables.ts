/** The tables in which ORMs and other tools record their migrations. Some have no key, so they could not be published. */
import { isNamedIn } from "./table-names.ts";

const migrationTables: ReadonlySet<string> = new Set([
  ...["_prisma_migrations", "__drizzle_migrations", "kysely_migration", "kysely_migration_lock", "knex_migrations"],
  ...["knex_migrations_lock", "sequelizemeta", "typeorm_metadata", "mikro_orm_migrations", "pgmigrations"],
  ...["schema_migrations", "ar_internal_metadata", "django_migrations", "alembic_version", "flyway_schema_history"],
]);

export const skipMigrationTablesSetting = {
  type: "boolean",
  default: false,
  group: "Tables",
  doc: "Whether the tables of migration tools, such as _prisma_migrations, are left out unless table.include.list has their exact names. A new connector gets true.",
} as const;

interface Settings {
  readonly "skip.migration.tables": boolean;
  readonly "table.include.list": readonly string[];
}

/** `schema`: in MySQL, the database. */
export const isSkippedMigrationTable = (settings: Settings, schema: string, table: string): boolean =>
  settings["skip.migration.tables"] &&
  migrationTables.has(table.toLowerCase()) &&
  !isNamedIn(settings["table.include.list"], `${schema}.${table}`);
