/** The tables, views and changes of a shop. The key of a row is a UUID, made from its number. */

export const tableNames = ["customers", "products", "orders", "items"] as const;
type TableName = (typeof tableNames)[number];

/** A prime, which spreads consecutive numbers over a table. */
const stride = 7919;
const idOf = (table: TableName, number: number | string): string => `md5('${table}' || (${number}))::uuid`;

export const branchCount = 100;

/** A number means that many views of three shapes, which have different filters. `live` has live queries instead. */
export type ViewSet = number | "different" | "live";

const differentQueries = [
  "SELECT o.id, o.status, c.name FROM orders o JOIN customers c ON c.id = o.customer_id",
  "SELECT order_id, count(*) AS items, sum(cents) AS cents FROM items GROUP BY order_id",
  `SELECT c.country, sum(i.cents) AS cents FROM items i JOIN orders o ON o.id = i.order_id
    JOIN customers c ON c.id = o.customer_id GROUP BY c.country`,
  `SELECT p.id, p.name, count(i.id) AS sold FROM products p LEFT JOIN items i ON i.product_id = p.id GROUP BY p.id, p.name`,
  "SELECT c.id, c.name FROM customers c WHERE EXISTS (SELECT FROM orders o WHERE o.customer_id = c.id AND o.status = 'paid')",
  "SELECT o.id, o.shop FROM orders o WHERE NOT EXISTS (SELECT FROM items i WHERE i.order_id = o.id AND i.cents > 500)",
  "SELECT shop, status, count(DISTINCT customer_id) AS customers FROM orders GROUP BY shop, status",
  `SELECT i.id, i.cents, p.name, o.status FROM items i JOIN products p ON p.id = i.product_id
    JOIN orders o ON o.id = i.order_id WHERE p.category < 5`,
  "SELECT DISTINCT ON (customer_id) customer_id, id, status FROM orders ORDER BY customer_id, created_at DESC, id",
  `SELECT o.shop, max(i.cents) AS highest, min(i.cents) AS lowest FROM orders o JOIN items i ON i.order_id = o.id
    WHERE o.status = 'new' GROUP BY o.shop`,
];

/** Returns the queries by the name of their view. */
export function shopViews(set: ViewSet): Map<string, string> {
  if (set === "live") return new Map();
  const queries = set === "different" ? differentQueries : similarQueries(set);
  return new Map(queries.map((query, index) => [`view${index}`, query]));
}

function similarQueries(count: number): string[] {
  const shapes = (variant: number): string[] => [
    `SELECT o.id, o.status, c.name, c.country FROM orders o JOIN customers c ON c.id = o.customer_id WHERE o.shop <> ${variant}`,
    `SELECT o.customer_id, count(*) AS items, sum(i.cents) AS cents FROM items i JOIN orders o ON o.id = i.order_id
      WHERE o.shop <> ${variant} GROUP BY o.customer_id`,
    `SELECT p.category, o.status, sum(i.cents) AS cents FROM items i JOIN orders o ON o.id = i.order_id
      JOIN products p ON p.id = i.product_id WHERE o.shop <> ${variant} GROUP BY p.category, o.status`,
  ];
  return Array.from({ length: count }, (_, variant) => shapes(variant))
    .flat()
    .slice(0, count);
}

export class Shop {
  readonly #counts: Record<TableName, number>;
  #changeCount = 0;

  constructor(rows: number) {
    const percent = Math.ceil(rows / 100);
    this.#counts = { customers: 6 * percent, products: percent, orders: 31 * percent, items: 62 * percent };
  }

  /** With the first rows. */
  get schema(): string {
    return `CREATE TABLE customers (id uuid PRIMARY KEY, name text, country text);
      CREATE TABLE products (id uuid PRIMARY KEY, name text, category int);
      CREATE TABLE orders (id uuid PRIMARY KEY, customer_id uuid, shop int, status text, created_at timestamptz);
      CREATE TABLE items (id uuid PRIMARY KEY, order_id uuid, product_id uuid, cents int);
      ${tableNames.map((table) => this.#insert(table, 0, this.#counts[table] - 1)).join(";")}`;
  }

  /** Returns a statement that changes one row. Of ten, six insert two orders with their items. */
  nextChange(): string {
    const number = this.#changeCount++;
    const inserted = (["orders", "items", "items", "orders", "items", "items"] as const)[number % 10];
    if (inserted !== undefined) return this.#insert(inserted, this.#counts[inserted]++);
    const some = (table: TableName): string => `id = ${idOf(table, (number * stride) % this.#counts[table])}`;
    if (number % 10 === 6) return `UPDATE customers SET name = 'Renamed ${number}' WHERE ${some("customers")}`;
    if (number % 10 === 7) return `DELETE FROM items WHERE id = ${idOf("items", Math.floor(number / 10))}`;
    return `UPDATE orders SET status = CASE status WHEN 'paid' THEN 'sent' ELSE 'paid' END WHERE ${some("orders")}`;
  }

  #insert(table: TableName, first: number, last: number = first): string {
    const some = (other: TableName): string => idOf(other, `n * ${stride} % ${this.#counts[other]}`);
    const columns = {
      customers: "'Customer ' || n, 'Country ' || n % 40",
      products: "'Product ' || n, n % 50",
      orders: `${some("customers")}, n % ${branchCount}, 'new', now()`,
      items: `${idOf("orders", "n / 2")}, ${some("products")}, 100 + n % 9900`,
    };
    return `INSERT INTO ${table} SELECT ${idOf(table, "n")}, ${columns[table]} FROM generate_series(${first}::bigint, ${last}) n`;
  }
}
