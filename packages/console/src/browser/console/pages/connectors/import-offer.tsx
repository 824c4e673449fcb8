/** The step after a database's connector: importing its tables into SQL. */
import { Link } from "wouter";

export const isImportable = (plugin: string): boolean =>
  /^(postgresql|mysql|mariadb)$|(Postgres|MySql|MariaDb)Connector$/.test(plugin);

export function ImportOffer({ connector }: { readonly connector: string }) {
  return (
    <section className="notice" aria-label="Import">
      <p>Queries and views can read the tables of this database after an import. Repeat it after a migration.</p>
      <Link className="button" href={`/sql?import=${encodeURIComponent(connector)}`}>
        Import the tables into SQL
      </Link>
    </section>
  );
}
