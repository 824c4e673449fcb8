/** The queries in Flink's SQL. Those that differ from the views use the patterns for which Flink has own operators. */
import { nexmarkQueries } from "@samsa/interop-tests/nexmark-queries";
import type { Source } from "./input.ts";

const timed = "ts TIMESTAMP(3), extra STRING, WATERMARK FOR ts AS ts - INTERVAL '4' SECOND";

export const flinkColumns: Readonly<Record<Source, string>> = {
  person: `id BIGINT, name STRING, city STRING, state STRING, ${timed}`,
  auction: `id BIGINT, item STRING, reserve BIGINT, seller BIGINT, category BIGINT, expires TIMESTAMP(3), ${timed}`,
  bid: `auction BIGINT, bidder BIGINT, price BIGINT, channel STRING, url STRING, ${timed}`,
  side: "id BIGINT, label STRING",
};

/** The primary keys of the results that have updates. */
export const flinkKeys: Readonly<Record<string, readonly string[]>> = {
  q4: ["category"],
  q6: ["seller", "id"],
  q9: ["id"],
  q15: ["dt"],
  q16: ["channel", "dt"],
  q17: ["auction", "dt"],
  q18: ["bidder", "auction"],
  q19: ["auction", "place"],
};

const validBids = "auction a JOIN bid b ON a.id = b.auction AND b.ts BETWEEN a.ts AND a.expires";
const winners = (by: string): string =>
  `(SELECT a.id, ${by}, max(price) AS price FROM ${validBids} GROUP BY a.id, ${by})`;
const tens = (source: Source): string => `TABLE(TUMBLE(TABLE ${source}, DESCRIPTOR(ts), INTERVAL '10' SECOND))`;
const window = "window_start, window_end";
const sameWindow = "a.window_start = b.window_start AND a.window_end = b.window_end";
const day = "date_format(ts, 'yyyy-MM-dd')";
/** Flink's average of integers is an integer. */
const meanPrice = "avg(CAST(price AS DOUBLE))";

/** Flink's top-N has no ties, so q5 and q7 join with the maximum. */
const rewritten: Readonly<Record<string, string>> = {
  q4: `SELECT category, ${meanPrice} AS mean FROM ${winners("category")} GROUP BY category`,
  q5: `WITH counts AS (SELECT auction, ${window}, count(*) AS n
      FROM TABLE(HOP(TABLE bid, DESCRIPTOR(ts), INTERVAL '2' SECOND, INTERVAL '10' SECOND)) GROUP BY auction, ${window})
    SELECT auction, a.window_end, n FROM counts a
    JOIN (SELECT ${window}, max(n) AS most FROM counts GROUP BY ${window}) b ON ${sameWindow} AND n >= most`,
  q6: `SELECT seller, id, ${meanPrice} OVER (PARTITION BY seller ORDER BY id ROWS BETWEEN 9 PRECEDING AND CURRENT ROW) AS mean
    FROM ${winners("seller")}`,
  q7: `SELECT auction, price, bidder, ts, extra FROM (SELECT * FROM ${tens("bid")}) a
    JOIN (SELECT ${window}, max(price) AS most FROM ${tens("bid")} GROUP BY ${window}) b ON ${sameWindow} AND price >= most`,
  q8: `SELECT id, name, a.window_start FROM (SELECT * FROM ${tens("person")}) a
    JOIN (SELECT seller, ${window} FROM ${tens("auction")} GROUP BY seller, ${window}) b ON ${sameWindow} AND id = seller`,
  q9: `SELECT id, item, seller, extra, bidder, price, ts FROM (SELECT a.id, item, seller, a.extra, bidder, price, b.ts,
    row_number() OVER (PARTITION BY a.id ORDER BY price DESC, b.ts) AS place FROM ${validBids}) WHERE place = 1`,
  q11: `SELECT bidder, count(*) AS n, session_start(ts, INTERVAL '10' SECOND) AS window_start,
    session_end(ts, INTERVAL '10' SECOND) AS window_end FROM bid GROUP BY bidder, SESSION(ts, INTERVAL '10' SECOND)`,
  q18: `SELECT auction, bidder, price, channel, url, ts, extra
    FROM (SELECT *, row_number() OVER (PARTITION BY bidder, auction ORDER BY ts DESC) AS place FROM bid) WHERE place = 1`,
};

export function flinkSelectOf(name: string): string {
  return (
    rewritten[name] ??
    (nexmarkQueries[name] ?? "")
      .replace("to_char(ts, 'YYYY-MM-DD')", day)
      .replace("to_char(ts, 'HH24:MI')", "date_format(ts, 'HH:mm')")
      .replace(/GROUP BY 1(, 2)?$/, () => `GROUP BY ${flinkKeys[name]?.join(", ").replace("dt", day)}`)
      .replace("avg(price)", meanPrice)
      .replaceAll("length(", "char_length(")
      .replace(/substring\(url FROM ('.*?')\)/, "regexp_extract(url, $1, 1)")
      .replace(/split_part\(url, '\/', (\d)\)/g, (_, part: string) => `split_index(url, '/', ${Number(part) - 1})`)
  );
}
