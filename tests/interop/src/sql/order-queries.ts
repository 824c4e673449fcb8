/** Ten queries over orders, and their expected results for the first orders. */

export interface OrderQuery {
  readonly statement: string;
  /** Selects the query's result. */
  readonly sql: string;
  readonly rows: (orderCount: number) => string[];
}

export interface Order {
  readonly city: string;
  readonly customer: number;
  readonly cents: number;
}

const hourMs = 3_600_000;
const secondsApart = 10;

export function orderAt(index: number): Order & { readonly timeMs: number } {
  return { city: `c${index % 7}`, customer: index % 40, cents: index, timeMs: index * secondsApart * 1000 };
}

export const ordersStream =
  "CREATE STREAM IF NOT EXISTS orders (id VARCHAR KEY, city VARCHAR, customer INT, cents BIGINT) WITH (KAFKA_TOPIC = 'orders', PARTITIONS = 2, VALUE_FORMAT = 'JSON');";

type OrderRow = ReturnType<typeof orderAt>;

/** One row for each group: its key and its aggregates. */
function grouped(
  keyOf: (order: OrderRow) => readonly unknown[],
  resultOf: (orders: readonly OrderRow[]) => readonly unknown[],
  isMeant: (order: OrderRow) => boolean = () => true,
): OrderQuery["rows"] {
  return (count) => {
    const orders = Array.from({ length: count }, (_, index) => orderAt(index)).filter(isMeant);
    const groups = Map.groupBy(orders, (order) => JSON.stringify(keyOf(order)));
    return Array.from(groups, ([key, group]) => JSON.stringify([...JSON.parse(key), ...resultOf(group)]));
  };
}

const count = (orders: readonly OrderRow[]): number[] => [orders.length];
const sum = (orders: readonly OrderRow[]): number => orders.reduce((total, { cents }) => total + cents, 0);
const byCity = ({ city }: OrderRow): string[] => [city];
const byCustomer = ({ customer }: OrderRow): number[] => [customer];
const isBig = ({ cents }: OrderRow): boolean => cents % 3 === 0;

function table(name: string, select: string, rows: OrderQuery["rows"]): OrderQuery {
  return { statement: `CREATE TABLE IF NOT EXISTS ${name} AS ${select};`, sql: `SELECT * FROM ${name};`, rows };
}

/** Streams are compared by the number of their records, because each record must be there once. */
function stream(name: string, select: string, rows: OrderQuery["rows"]): OrderQuery {
  const sql = `SELECT city, COUNT(*) AS n FROM ${name} GROUP BY city;`;
  return { statement: `CREATE STREAM IF NOT EXISTS ${name} AS ${select};`, sql, rows };
}

export const orderQueries: readonly OrderQuery[] = [
  table(
    "by_city",
    "SELECT city, COUNT(*) AS n, SUM(cents) AS total FROM orders GROUP BY city",
    grouped(byCity, (orders) => [orders.length, sum(orders)]),
  ),
  table("by_customer", "SELECT customer, COUNT(*) AS n FROM orders GROUP BY customer", grouped(byCustomer, count)),
  stream("big", "SELECT * FROM orders WHERE cents % 3 = 0", grouped(byCity, count, isBig)),
  table("big_by_city", "SELECT city, COUNT(*) AS n FROM big GROUP BY city", grouped(byCity, count, isBig)),
  table(
    "by_hour",
    "SELECT city, COUNT(*) AS n FROM orders WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY city",
    grouped(({ city, timeMs }) => {
      const startMs = timeMs - (timeMs % hourMs);
      return [city, startMs, startMs + hourMs];
    }, count),
  ),
  stream("of_customers", "SELECT * FROM orders PARTITION BY customer", grouped(byCity, count)),
  table(
    "customers",
    "SELECT customer, SUM(cents) AS total FROM of_customers GROUP BY customer",
    grouped(byCustomer, (orders) => [sum(orders)]),
  ),
  table(
    "extremes",
    "SELECT city, MIN(cents) AS lowest, MAX(cents) AS highest FROM orders GROUP BY city",
    grouped(byCity, (orders) => [orders[0]?.cents, orders.at(-1)?.cents]),
  ),
  table(
    "parities",
    "SELECT cents % 2 AS parity, COUNT(*) AS n FROM orders GROUP BY cents % 2",
    grouped(({ cents }) => [cents % 2], count),
  ),
  table(
    "everything",
    "SELECT SUBSTRING(city, 1, 1) AS letter, SUM(n) AS n FROM by_city GROUP BY SUBSTRING(city, 1, 1)",
    grouped(() => ["c"], count),
  ),
];
