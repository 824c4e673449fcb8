/** Random expressions in PostgreSQL's SQL, over the sample columns of `@samsa/sql/testing`. */
import type { Random } from "../../../crash/src/random.ts";

/** For each type its leaves and its operations, separated by semicolons. `$name` is an expression of that type. */
const grammar: Readonly<Record<string, readonly [leaves: string, operations?: string]>> = {
  int: [
    "i; n; 0; 1; 2; (-3); 5; 12",
    `($int + $int * $int); ($int - $int); ($int / nullif($int, 0)); ($int % 5); abs($int); length($text); strpos($text, $text);
    coalesce($int, $int); least($int, $int); CASE $int WHEN $int THEN $int ELSE $int END; a[$int]; $bool::int`,
  ],
  numeric: [
    "d; 0.5; (-2.345); 0.0; 99.995; 1e2; n::numeric",
    `($numeric + $int); ($numeric - $numeric); ($numeric * $numeric); ($numeric % 0.7); round($numeric % 1000 / nullif($numeric, 0), 5);
    round($numeric, $int % 4); trunc($numeric, 1); ceil($numeric); floor($numeric); greatest($numeric, $int); (- $numeric);
    CASE WHEN $bool THEN $numeric ELSE $int END; extract($field FROM $timestamp); extract($unit FROM $interval); extract(epoch FROM $interval)`,
  ],
  double: [
    "f; 0.1::float8; (-1.5)::float8",
    "($double * $int); ($double + $numeric % 100); ($double / 4); round($double); sqrt(abs($double))",
  ],
  text: [
    "s; ns; ''; 'l'; 'a😀b'; ' a b '; 'H%'; '%l_o%'; 'lo'",
    `($text || $text); ($text || $int); concat($text, $bool, $date); concat_ws($text, $text, $int); upper($text); initcap($text);
    substr($text, $int, abs($int)); left($text, $int); right($text, $int); lpad($text, $int % 20, $text); btrim($text, $text);
    replace($text, $text, $text); split_part($text, $text, nullif($int, 0)); translate($text, $text, $text); nullif($text, $text);
    regexp_replace($text, $pattern, '<\\&>', 'g'); regexp_split_to_array($text, $pattern)::text; string_to_array($text, $text)::text;
    to_char($timestamp, 'IYYY IW Dy DDD WW Mon HH AM'); to_char($numeric % 1000, $digits); to_json($text::text)::text`,
  ],
  bool: [
    "true; false; (n > 1)",
    `($bool AND $bool OR $bool); (NOT $bool); ($bool IS NOT TRUE); ($int $is $numeric); ($double $is $int); ($text $is $text COLLATE "C");
    ($date $is $timestamp); ($interval $is $interval); ($int NOT IN ($int, $int)); ($int NOT BETWEEN $int AND $numeric);
    ($text NOT LIKE $text ESCAPE ''); ($text ~* $pattern); ($int IS DISTINCT FROM $int); (($int, $int) $is ($int, $int));
    ($int $is ANY (a)); ($int $is ALL (ARRAY[$int, $int]))`,
  ],
  date: ["dt; date '2021-01-03'; date '1999-12-31'", "($date + $int); $timestamp::date"],
  timestamp: [
    "ts; timestamp '2024-10-27 01:30'; timestamp '1969-12-29 23:59:59.5'; timestamp '2025-03-09 02:30'",
    `($timestamp + $interval); ($date - $interval); date_trunc($period, $timestamp); date_bin('7 hours', $timestamp, '1000-01-01');
    ($timestamp::timestamptz AT TIME ZONE $zone); ($timestamp::timestamp AT TIME ZONE $zone)::timestamp; date_trunc($period, $timestamp, $zone)::timestamp`,
  ],
  interval: [
    "interval '1 month'; interval '30 days'; interval '-90 minutes'; interval '1 year -2 days 25:00:01.5'; (interval '5 mons 3 days' / -8)",
    "($timestamp - $timestamp); ($interval + $interval); (- $interval); ($int % 3 * $interval); age($timestamp, $timestamp); date_trunc($unit, $interval)",
  ],
  // These can fail, so they are never inside another expression, whose order of evaluation is open.
  outermost: [
    "$large + $large; $large - $large; $large * $large; $large / $large; $large % $large; $numeric::int; $double::int; $numeric::numeric(4, 1); $int; $numeric; $double; $text; $text; $text; $bool; $bool; $bool; $timestamp; $timestamp; $interval; $interval",
  ],
  // For the dialect `postgresql` in a time zone, over `zoneSample`.
  zoned: [
    `$instant; $instant; $local; $day; $span; ($time $is $time); ($instant $is $written); ($time BETWEEN $time AND $time); ($instant IN ($time, $time));
    ($time = ANY (ARRAY[$instant, $time])); extract($field FROM $instant)::float8; date_part('timezone', $instant); $instant::time;
    to_char($time, 'IYYY IW Dy DD HH24 MI'); to_json($instant); jsonb_build_array($time, ARRAY[$instant]); concat($time, $instant);
    (SELECT count(*) FROM times t WHERE t.at $is $time); (SELECT count(*) FROM times t WHERE t.ts $is $instant)`,
  ],
  time: ["$instant; $instant; $local; $day"],
  instant: [
    "at; ats[1]; timestamptz $written; timestamptz $written; timestamptz '2026-10-25 00:30Z'; timestamptz '2026-11-01 01:30-04'",
    `($instant + $step); ($instant - $step); ($step + $instant); $time::timestamptz; date_trunc($period, $instant); date_trunc($period, $day);
    date_trunc($period, $time, $zone); ($local AT TIME ZONE $zone); greatest($instant, $time); CASE WHEN $time < $time THEN $time ELSE $instant END;
    date_bin('7 hours', $instant, $written); to_timestamp($written, 'YYYY-MM-DD HH24:MI'); $instant::text::timestamptz`,
  ],
  local: [
    "ts; timestamp $written",
    "$instant::timestamp; ($instant AT TIME ZONE $zone); ($day AT TIME ZONE $zone); ($local + $step); ($day - $step); date_trunc($period, $local)",
  ],
  day: ["dt; date $written", "$instant::date; date($instant); ($day + 1)"],
  span: ["($instant - $time); ($time - $local); ($local - $written); age($time, $time)"],
  step: [
    "interval '1 day'; interval '24 hours'; interval '30 minutes'; interval '1 month -1 day'; interval '7 months'; interval '-2 days 1 hour'",
  ],
  written: [
    `'2026-03-29 02:30'; '2026-03-28 02:30'; '2026-03-29 00:00'; '2026-10-25 02:30'; '2026-10-26 02:00'; '2026-03-08 02:30'; '2026-03-07 02:00';
    '2026-11-01 01:30'; '2026-10-31 01:00'; '2026-04-05 01:45'; '2026-10-04 02:15'; '2026-10-03 02:00'; '2025-12-31 23:30'`,
  ],
  large: ["$int; big; 2147483647; (-2147483648); 9007199254740991; 9223372036854775807; (-1)"],
  is: ["=; <>; <; <=; >; >="],
  unit: ["'year'; 'month'; 'day'; 'hour'; 'minute'; 'second'"],
  period: ["$unit; $unit; 'week'; 'quarter'"],
  field: ["$period; $period; dow; isodow; doy; isoyear; epoch"],
  zone: ["'Europe/Oslo'; 'America/New_York'; 'Asia/Kolkata'; 'UTC'"],
  pattern: ["'l+'; '\\s*'; '^.'; '[a-l]|lo'; '\\d+'"],
  digits: ["'9990.00'; 'FM9,999.99'; '9,999'; 'FM0000.09'; '9999.9'"],
};

export function randomStandardExpression(random: Random, type = "outermost", depth = 4): string {
  const [leaves = "", operations = leaves] = grammar[type] ?? [];
  const template = random.pick((depth <= 0 || random.chance(0.15) ? leaves : operations).split(/;\s+/));
  return template.replaceAll(/\$([a-z]+)/g, (_, inner: string) => randomStandardExpression(random, inner, depth - 1));
}
