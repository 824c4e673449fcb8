/** What DuckDB, pandas and Spark need to read a table. */
import { shellQuote } from "../../parts/shell-quote.ts";

export interface IcebergTableLocation {
  /** The URL of the catalog. */
  readonly address: string;
  readonly table: string;
  /** Null if no login is required. */
  readonly userName: string | null;
}

export interface QuerySnippet {
  readonly engine: string;
  readonly text: string;
}

/** Stands for the password, which the page does not have. */
const password = "PASSWORD";
const rowsMax = 10;

export function buildQuerySnippets(location: IcebergTableLocation): readonly QuerySnippet[] {
  return [
    { engine: "DuckDB", text: forDuckdb(location) },
    { engine: "pandas", text: forPandas(location) },
    { engine: "Spark", text: forSpark(location) },
  ];
}

function forDuckdb({ address, table, userName }: IcebergTableLocation): string {
  const access =
    userName === null
      ? "AUTHORIZATION_TYPE 'none'"
      : `CLIENT_ID ${sqlText(userName)}, CLIENT_SECRET '${password}', OAUTH2_SERVER_URI '${address}/v1/oauth/tokens'`;
  return `ATTACH 'samsa' AS samsa (TYPE iceberg, ENDPOINT '${address}', ${access});
SELECT * FROM samsa.kafka."${table}" LIMIT ${rowsMax};`;
}

function sqlText(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** JSON is valid as a text in Python. */
function forPandas({ address, table, userName }: IcebergTableLocation): string {
  const credential = userName === null ? "" : `, credential=${JSON.stringify(`${userName}:${password}`)}`;
  return `from pyiceberg.catalog import load_catalog
catalog = load_catalog("samsa", type="rest", uri="${address}"${credential})
catalog.load_table(("kafka", "${table}")).scan(limit=${rowsMax}).to_pandas()`;
}

function forSpark({ address, table, userName }: IcebergTableLocation): string {
  const settings = {
    "": "org.apache.iceberg.spark.SparkCatalog",
    ".type": "rest",
    ".uri": address,
    ...(userName === null ? {} : { ".credential": `${userName}:${password}` }),
  };
  const options = Object.entries(settings).map(
    ([key, value]) => `--conf ${shellQuote(`spark.sql.catalog.samsa${key}=${value}`)}`,
  );
  return ["spark-sql", ...options, `-e 'SELECT * FROM samsa.kafka.\`${table}\` LIMIT ${rowsMax}'`].join(" \\\n  ");
}
