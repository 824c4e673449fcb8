/** Seeded SELECTs that indexes can serve. Each has a total order. `@o` and `@c` stand for orders and customers. */
import type { Random } from "@samsa/env";

export function randomRead(random: Random): string {
  const pick = (...choices: string[]): string => choices[random.integer(choices.length)] as string;
  const customer = (): string =>
    pick(String(random.integer(12)), String(random.integer(12)), "3.5", "NULL", "9999999999");
  const price = (): string => pick(String(random.integer(9) - 2), `${random.integer(7)}.255`, "1.5", "1e9");
  const day = (): string =>
    pick("DATE ", "", "TIMESTAMP ").replace(
      /.*/,
      (type) => `${type}'2026-01-0${1 + random.integer(5)}${type.length > 5 ? " 10:00" : ""}'`,
    );
  const operator = (): string => pick("=", "<", "<=", ">", ">=");
  const comparison = (): string =>
    pick(
      `o.customer = ${random.integer(12)}`,
      `o.customer ${operator()} ${customer()}`,
      `o.customer IN (${customer()}, ${customer()}, 2)`,
      `o.customer = ANY(${pick("'{1,4,4}'", "ARRAY[2, NULL, 7]")})`,
      `${price()} ${operator()} o.price`,
      `o.price BETWEEN ${price()} AND ${price()}`,
      `o.day ${operator()} ${day()}`,
      `(o.customer, o.day) ${operator()} (${customer()}, ${day()})`,
      `(o.price < 2 OR o.price = 2 AND o.id < ${random.integer(200)})`,
      `o.id ${operator()} ${random.integer(200)}`,
      `o.name ${pick("LIKE", "LIKE", operator())} '${pick("a%", "ab%", "a", "é_", "", "%b")}'`,
      `o.${pick("customer", "price", "name")} IS ${pick("", "NOT ")}NULL`,
      pick("o.paid", "NOT o.paid", "TRUE", "o.id % 7 = 0"),
    );
  const truth = (): string => pick("1 IS NULL", "NULL IS NULL", "NULL", "'a' = ''", "2 = ANY('{1,2}')");
  const optional = (): string =>
    pick(
      `(${truth()} OR ${comparison()})`,
      `(${comparison()} AND ${truth()} OR ${comparison()})`,
      `(${comparison()} AND (${comparison()} OR ${comparison()}) OR ${comparison()})`,
      `NOT (${pick(truth(), `NOT ${truth()}`, comparison())} ${pick("AND", "OR")} ${pick("", "NOT")} (${comparison()}))`,
      pick("o.name::text LIKE 'a%'", "o.name::varchar(1) = 'a'", "starts_with(o.name, 'ab')", "NOT o.customer <> 3"),
      `CASE WHEN ${truth()} THEN ${comparison()} ${pick("", "ELSE TRUE", `ELSE ${comparison()}`)} END`,
      `o.customer ${operator()} coalesce(${customer()}, o.customer)`,
      `o.price = CASE WHEN ${truth()} THEN o.price ELSE ${price()} END`,
    );
  const condition = (): string => (random.integer(4) === 0 ? optional() : comparison());
  const where = pick(condition(), `${condition()} AND ${condition()}`, `(${condition()} OR ${condition()})`);
  const direction = (): string => pick("", " DESC", "", " DESC", " NULLS FIRST", " DESC NULLS LAST");
  const order = `${pick("", `o.${pick("day", "price", "name")}${direction()}, `, `o.customer${direction()}, o.day${direction()}, `)}o.id${direction()}`;
  const limit = pick("", "LIMIT 1", "LIMIT 5", "LIMIT 4 OFFSET 3");
  const some = `c.id ${operator()} ${random.integer(12)}`;
  const extreme = (): string => `${pick("min", "max")}(o.${pick("day", "price", "name", "customer", "id")})`;
  const isOfCity = `c.city ${pick("= 1", "IN (0, 2)", "= (SELECT city FROM @c WHERE id = 3)")}`;
  const hasCustomer = pick(
    `EXISTS (SELECT 1 FROM @c c WHERE c.id = o.customer AND ${pick(some, isOfCity, "c.id = 3", "c.id IN (2, 5, 7)")})`,
    `o.customer IN (SELECT c.id FROM @c c WHERE ${pick(some, isOfCity, "c.id IN (2, 5, 7)")})`,
    `o.customer ${operator()} (SELECT c.id FROM @c c WHERE c.id = ${random.integer(12)})`,
  );
  const later = `(SELECT ${pick("count(*)", "max(p.price)")} FROM @o p WHERE p.customer = o.customer${pick("", " AND p.id > o.id")})`;
  const both = `(SELECT * FROM @o o WHERE ${condition()} UNION ALL SELECT * FROM @o WHERE id % 3 = 0) o`;
  return pick(
    `SELECT o.id FROM ${both} WHERE ${pick("TRUE", where)} ORDER BY ${order} ${limit}`,
    `SELECT ${extreme()} FROM ${both} WHERE ${pick("TRUE", where)}`,
    `SELECT o.id, ${later} AS n FROM @o o WHERE ${hasCustomer} AND ${pick("TRUE", where)} ORDER BY ${pick("", "", "n, ")}${order} ${limit}`,
    `SELECT o.id, ${later} FROM @o o JOIN @c c ON c.id = o.customer AND c.id IN (2, 5, ${random.integer(12)}) WHERE ${pick("TRUE", where)} ORDER BY ${pick("", "c.city, ")}${order} ${limit}`,
    `SELECT o.id FROM @o o WHERE ${condition()} OR ${condition()} OR ${condition()} ORDER BY ${order} ${limit}`,
    `SELECT ${extreme()} AS a, ${extreme()} AS b FROM @o o WHERE ${pick("TRUE", where, hasCustomer)}`,
    `SELECT c.id, (SELECT ${extreme()} FROM @o o WHERE o.customer = c.id AND ${pick("TRUE", where)}), EXISTS (SELECT 1 FROM @o o WHERE o.customer = c.id AND ${where}) FROM @c c WHERE ${pick("TRUE", some)} ORDER BY 1`,
    `SELECT c.id, g.m FROM @c c JOIN (SELECT o.customer, ${extreme()} AS m FROM @o o GROUP BY 1) g ON g.customer = c.id WHERE ${some} ORDER BY 1`,
    `SELECT o.customer, o.day, count(*) FROM @o o WHERE ${pick("TRUE", where)} GROUP BY 1, 2 HAVING count(*) > ${random.integer(4)} ORDER BY 1${direction()}, ${pick("", "3, ")}2${direction()} ${limit}`,
    `SELECT c.id, u.id AS u FROM @c c JOIN (SELECT id, customer FROM @o o WHERE ${where} UNION ALL SELECT city, id FROM @c) u ON u.customer = c.id WHERE ${some} ORDER BY 1, 2`,
    `SELECT o.id FROM @o o ${pick("", "LEFT")} JOIN @c c ON c.id = o.customer WHERE (${condition()} AND ${some}) OR (${condition()} AND ${pick("c.city = 1", "c.id IS NULL", "TRUE")}) ORDER BY ${order} ${limit}`,
    `SELECT p.id AS p, o.id FROM @o p ${pick("", "LEFT")} JOIN @o o ON (o.customer = p.${pick("id", "customer")} OR o.id = p.customer ${pick("", "AND o.paid", "OR o.price = p.price")}) ${pick("", `AND ${condition()}`)} WHERE ${pick(`p.id = ${random.integer(12)}`, "p.id < 9", "p.customer = 3", "p.customer IS NULL")} ORDER BY 1, 2 ${limit}`,
    `SELECT c.id FROM @c c WHERE ${pick(some, "c.id = 3")} AND ${pick("", "NOT")} EXISTS (SELECT 1 FROM @o o WHERE (o.customer = c.city OR o.id = c.id) AND ${where}) ORDER BY 1`,
    `SELECT o.* FROM @o o WHERE ${where} ORDER BY ${order} ${limit}`,
    `SELECT o.id FROM @o o WHERE ${condition()} ORDER BY ${order} ${limit}`,
    `SELECT o.id, c.city FROM @o o ${pick("", "LEFT", "RIGHT", "FULL")} JOIN @c c ON c.id = o.customer WHERE ${pick(where, some, `${where} AND c.city = 1`)} ORDER BY ${order}, c.id ${limit}`,
    `SELECT c.id AS c, o.id FROM @c c LEFT JOIN LATERAL (SELECT * FROM @o o WHERE o.customer = c.id AND ${condition()} ORDER BY ${order} ${limit}) o ON TRUE WHERE ${some} ORDER BY 1, 2`,
    `SELECT c.id, (SELECT count(*) FROM @o o WHERE o.customer ${pick("=", "=", "<")} c.id AND ${where}) FROM @c c ORDER BY c.id DESC ${limit}`,
    `SELECT c.id FROM @c c WHERE ${some} AND c.id ${pick("", "NOT")} IN (SELECT o.customer FROM @o o WHERE ${where}) ORDER BY 1 ${limit}`,
    `SELECT o.id, p.id AS p FROM (SELECT * FROM @o o ORDER BY ${order} LIMIT 3) o JOIN @o p ON p.customer IS NOT DISTINCT FROM o.customer AND p.day = o.day JOIN @c c ON c.city = p.id % 3 AND ${some} ORDER BY 1, 2`,
  );
}

/** A join or subquery whose inner rows `p` are in a range that depends on the outer row `o`. */
export function randomRangeJoin(random: Random): string {
  const pick = (...choices: string[]): string => choices[random.integer(choices.length)] as string;
  const compared = (name: string): string => `p.${name} ${pick("<", "<=", ">", ">=")} o.${name}`;
  const link = pick(
    `p.customer ${pick("=", "=", "IS NOT DISTINCT FROM")} o.customer AND ${compared(pick("day", "day", "id", "price"))}`,
    `p.day = o.day AND ${compared("id")}`,
    `p.customer IN (1, 2, 7) AND ${compared("day")}`,
    `p.paid AND ${compared("day")} AND p.day > '2026-01-02'`,
    compared(pick("id", "price", "name", "customer")),
    `p.id BETWEEN o.id - 2 AND o.id + ${random.integer(4)}`,
    `${compared("price")} AND ${compared("id")}`,
    `p.id > o.customer AND p.id <= o.id`,
  );
  const some = pick("TRUE", `o.id < ${random.integer(20)}`, `o.customer = ${random.integer(12)}`, "o.id % 9 = 0");
  const limit = pick("", "LIMIT 2", "LIMIT 7");
  const sorted = pick("id", "day", "price");
  const order = `p.${sorted} ${pick("", "DESC")}, p.id ${pick("", "DESC")}`;
  const next = `${pick("", "p.customer = o.customer AND", "p.paid AND", "p.customer <> o.customer AND")} ${compared(sorted)}`;
  return pick(
    `SELECT o.id, (SELECT p.id FROM @o p WHERE ${next} ORDER BY ${order} LIMIT 1) FROM @o o WHERE ${some} ORDER BY 1 ${limit}`,
    `SELECT o.id, (SELECT ${pick("min", "max")}(p.${sorted}) FROM @o p WHERE ${next}) FROM @o o WHERE ${some} ORDER BY 1`,
    `SELECT o.id, (SELECT count(*) FROM (SELECT 1 FROM @o p WHERE ${pick(link, next)} LIMIT 3) y) FROM @o o WHERE ${some} ORDER BY 1`,
    `SELECT p.id FROM @o p WHERE p.${sorted} ${pick("<", ">=")} (SELECT ${sorted} FROM @o WHERE id = ${random.integer(16)}) AND ${pick("TRUE", "p.customer = 3", "p.name > 'a'")} ORDER BY ${order} LIMIT 3 OFFSET ${random.integer(2)}`,
    `SELECT o.id, (SELECT ${pick("count(*)", "max(p.price)", "sum(p.id)")} FROM @o p WHERE ${link}) FROM @o o WHERE ${some} ORDER BY 1 ${limit}`,
    `SELECT o.id, p.id AS p FROM @o o ${pick("", "LEFT")} JOIN @o p ON ${link} WHERE ${some} ORDER BY o.id, p.id ${limit}`,
    `SELECT o.id, count(*) FROM @o p JOIN @o o ON ${link} WHERE ${some} GROUP BY o.id ORDER BY 1 ${limit}`,
    `SELECT o.id FROM @o o WHERE ${some} AND ${pick("", "NOT")} EXISTS (SELECT FROM @o p WHERE ${link}) ORDER BY 1 ${limit}`,
    `SELECT o.id, y.id AS y FROM @o o, LATERAL (SELECT p.id FROM @o p WHERE ${link} ORDER BY p.id ${pick("", "DESC")} LIMIT 2) y WHERE ${some} ORDER BY 1, 2`,
  );
}
