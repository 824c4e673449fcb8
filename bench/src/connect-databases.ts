/** The databases of `npm run bench -- connect`, with the same table and the same transactions. */
import { BinlogServer } from "@samsa/interop-tests/binlog-server";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";

const rowsPerTransaction = 10;

export interface OrdersTable {
  /** For Debezium's class. */
  readonly config: Readonly<Record<string, string>>;
  readonly topic: string;
  insert(rows: number): Promise<unknown>;
  close(): Promise<void>;
}

export interface SourceDatabase {
  /** Creates a database whose table has one row. */
  create(name: string, bootstrap: string): Promise<OrdersTable>;
  close(): Promise<void>;
}

export async function startPostgres(): Promise<SourceDatabase> {
  const server = await PostgresServer.start();
  const create = async (name: string): Promise<OrdersTable> => {
    const admin = server.connect("postgres");
    await admin.unsafe(`CREATE DATABASE ${name}`);
    await admin.end();
    const sql = server.connect(name);
    await sql.unsafe(
      "CREATE TABLE orders (id serial PRIMARY KEY, customer text, total numeric(10,2), at timestamptz DEFAULT now(), isPaid boolean)",
    );
    await sql.unsafe("INSERT INTO orders DEFAULT VALUES");
    return {
      config: {
        "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
        "database.hostname": "127.0.0.1",
        "database.port": String(server.port),
        "database.user": "postgres",
        "database.password": "postgres",
        "database.dbname": name,
        "topic.prefix": name,
        "plugin.name": "pgoutput",
        "publication.autocreate.mode": "filtered",
        "slot.name": name,
      },
      topic: `${name}.public.orders`,
      insert: (rows) =>
        sql.unsafe(`DO $$ BEGIN FOR number IN 1..${rows / rowsPerTransaction} LOOP
          INSERT INTO orders (customer, total) SELECT 'customer ' || i, i * 1.25 FROM generate_series(1, ${rowsPerTransaction}) i;
          COMMIT;
        END LOOP; END $$`),
      close: () => sql.end(),
    };
  };
  return { create, close: () => server.close() };
}

export async function startMysql(): Promise<SourceDatabase> {
  const server = await BinlogServer.start({ "max-binlog-size": "1G" }, "8.4");
  const values = Array.from({ length: rowsPerTransaction }, (_, at) => `('customer ${at + 1}', ${(at + 1) * 1.25})`);
  const create = async (name: string, bootstrap: string): Promise<OrdersTable> => {
    const sql = await server.connect();
    await sql.query(`CREATE DATABASE ${name}; USE ${name};
      CREATE TABLE orders (id int AUTO_INCREMENT PRIMARY KEY, customer text, total decimal(10,2), at timestamp(6) DEFAULT now(6), isPaid boolean);
      INSERT INTO orders () VALUES ();
      CREATE PROCEDURE fill(transactions int) WHILE transactions > 0 DO
        INSERT INTO orders (customer, total) VALUES ${values};
        SET transactions = transactions - 1;
      END WHILE`);
    return {
      config: {
        "connector.class": "io.debezium.connector.mysql.MySqlConnector",
        "database.hostname": "127.0.0.1",
        "database.port": String(server.port),
        "database.user": "root",
        "database.server.id": "7001",
        "database.include.list": name,
        "topic.prefix": name,
        "include.schema.changes": "false",
        "schema.history.internal.kafka.bootstrap.servers": bootstrap,
        "schema.history.internal.kafka.topic": `${name}-history`,
      },
      topic: `${name}.${name}.orders`,
      insert: (rows) => sql.query(`CALL fill(${rows / rowsPerTransaction})`),
      close: () => sql.end(),
    };
  };
  return { create, close: () => server.close() };
}
