/** Nested relations in the forms that query builders write. They are the first cases of the dialect `postgresql`. */
export const builderQueries: Readonly<Record<string, string>> = {
  Drizzle: `select "t"."id" as a, "t"."b", "t_us"."data"::text as c from "t" "t" left join lateral (
      select coalesce(json_agg(json_build_array("t_us"."id", "t_us"."c", "t_us_owner"."data", "t_us_events"."data") order by "t_us"."id" desc), '[]'::json) as "data"
      from (select *, row_number() over (order by "t_us"."id" desc) from "u" "t_us" where "t_us"."a" = "t"."id" order by "t_us"."id" desc limit 2) "t_us"
      left join lateral (select json_build_array("t_us_owner"."c") as "data"
        from (select * from "t" "t_us_owner" where "t_us_owner"."id" = "t_us"."b" limit 1) "t_us_owner") "t_us_owner" on true
      left join lateral (select coalesce(json_agg(json_build_array("t_us_events"."a")), '[]'::json) as "data"
        from "s" "t_us_events" where "t_us_events"."a" = "t_us"."id") "t_us_events" on true
    ) "t_us" on true`,
  "Drizzle 1": `select "d0"."id" as a, "d0"."b", "us"."r"::text as c from "t" as "d0" left join lateral(
      select coalesce(json_agg(row_to_json("t".*)), '[]') "r" from (
        select "d1"."id" as "userId", "owner"."r" as "owner" from "u" as "d1" left join lateral(
          select row_to_json("t".*) "r" from (select "d2"."c" as "c" from "t" as "d2" where "d1"."b" = "d2"."id" limit 1) as "t") as "owner" on true
        where "d0"."id" = "d1"."a" order by "d1"."id" desc) as "t") as "us" on true`,
  Prisma: `SELECT "t1"."id" AS a, COALESCE("counts"."_aggr_count", 0)::int AS b, "T_us"."__prisma_data__"::text AS c FROM "public"."t" AS "t1"
    LEFT JOIN LATERAL (SELECT COALESCE(JSONB_AGG("__prisma_data__"), '[]') AS "__prisma_data__" FROM (
      SELECT "t4"."__prisma_data__" FROM (
        SELECT JSONB_BUILD_OBJECT('id', "t3"."id", 'owner', "U_owner"."__prisma_data__") AS "__prisma_data__", "t3"."id"
        FROM (SELECT "t2".* FROM "public"."u" AS "t2" WHERE "t1"."id" = "t2"."a" /* root select */) AS "t3"
        LEFT JOIN LATERAL (SELECT JSONB_BUILD_OBJECT('c', "t6"."c") AS "__prisma_data__" FROM "public"."t" AS "t6"
          WHERE "t3"."b" = "t6"."id" LIMIT 1) AS "U_owner" ON true) AS "t4"
      WHERE 1=1 ORDER BY "t4"."id" DESC LIMIT 2 OFFSET 0) AS "t5") AS "T_us" ON true
    LEFT JOIN LATERAL (SELECT COUNT(*) AS "_aggr_count" FROM "public"."s" AS "t7" WHERE "t1"."id" = "t7"."a") AS "counts" ON true`,
  Kysely: `select "id" as a, "b", (select coalesce(json_agg(agg), '[]') from (
      select "u"."id", (select to_json(obj) from (select "o"."c" from "t" as "o" where "o"."id" = "u"."b") as obj) as "ownerOf"
      from "u" where "u"."a" = "t"."id" order by "u"."c" desc, "u"."id") as agg)::text as c from "t"`,
};
