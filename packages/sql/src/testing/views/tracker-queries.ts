/** The tables of an issue tracker, and the queries that its application sends. Each has a total order. */

import { MemoryStores } from "./memory-stores.ts";

const tables = {
  users: "id int PRIMARY KEY, name text",
  members: "person int, project int, PRIMARY KEY (person, project)",
  issues: "id int PRIMARY KEY, project int, author int, assignee int, modified int, title text",
  comments: "id int PRIMARY KEY, issue int, author int, at int",
  pins: "issue int PRIMARY KEY",
};
const indexes = [
  "members (project)",
  "issues (project, modified DESC)",
  "issues (modified)",
  "issues (author, modified DESC)",
  "issues (assignee, modified DESC)",
  "comments (issue, at)",
];

/** A project has 100 issues, an issue 3 comments, and a user 3 projects. */
export function openTracker(projects: number): MemoryStores {
  const declared = Object.entries(tables).map(
    ([name, columns]) =>
      `CREATE TABLE t_${name} (${columns}); CREATE MATERIALIZED VIEW ${name} WITH (TASKS = 1) AS SELECT * FROM t_${name};`,
  );
  const list = <Item>(length: number, itemOf: (id: number) => Item): Item[] =>
    Array.from({ length }, (_, id) => itemOf(id));
  const users = 5 * projects;
  return new MemoryStores([...declared, ...indexes.map((index) => `CREATE INDEX ON ${index};`)].join(""), {
    users: list(users, (id) => ({ id, name: `user ${id}` })),
    members: list(3 * users, (at) => ({ person: at % users, project: (at + Math.floor(at / users)) % projects })),
    issues: list(100 * projects, (id) => ({
      id,
      project: id % projects,
      author: id % users,
      assignee: id % 3 === 0 ? null : (id + 1) % users,
      modified: id % 50 === 49 ? null : (id * 37) % 9973,
      title: `issue ${id}`,
    })),
    comments: list(300 * projects, (id) => ({ id, issue: Math.floor(id / 3), author: id % users, at: id % 7 })),
    pins: list(5, (at) => ({ issue: 7 * at })),
  });
}

const page = "ORDER BY i.modified DESC, i.id LIMIT 10";
const commentCount = "(SELECT count(*) FROM comments c WHERE c.issue = i.id)";
const isMember = "EXISTS (SELECT 1 FROM members m WHERE m.project = i.project AND m.person = 4)";

/** With the most rows that each may read. */
export const trackerQueries: Readonly<Record<string, readonly [text: string, rowsMax: number]>> = {
  "a page of a member's issues with counts": [
    `SELECT i.id, i.title, ${commentCount} FROM issues i JOIN members m ON m.project = i.project AND m.person = 4 ${page}`,
    65,
  ],
  "the same with authors": [
    `SELECT i.id, u.name FROM issues i JOIN users u ON u.id = i.author JOIN members m ON m.project = i.project WHERE m.person = 4 ${page}`,
    45,
  ],
  "counts of a page that no index sorts": [
    `SELECT i.id, ${commentCount} FROM issues i WHERE project = 2 ORDER BY lower(title) LIMIT 5`,
    120,
  ],
  "counts by GROUP BY": [
    `SELECT i.id, i.title, count(c.id) FROM issues i LEFT JOIN comments c ON c.issue = i.id GROUP BY i.id ORDER BY i.modified, i.id LIMIT 10`,
    50,
  ],
  "EXISTS for a page": [`SELECT i.id FROM issues i WHERE ${isMember} ${page}`, 35],
  "EXISTS for one row": [`SELECT i.title FROM issues i WHERE i.id = 4 AND ${isMember}`, 2],
  "EXISTS over two tables": [
    `SELECT c.id FROM comments c WHERE c.issue = 4 AND EXISTS (SELECT 1 FROM issues i JOIN members m ON m.project = i.project WHERE i.id = c.issue AND m.person = 4) ORDER BY 1`,
    5,
  ],
  "EXISTS with many matches": ["SELECT EXISTS (SELECT 1 FROM issues WHERE project = 2)", 1],
  "NOT EXISTS": [
    `SELECT i.id FROM issues i WHERE project = 2 AND NOT EXISTS (SELECT 1 FROM comments c WHERE c.issue = i.id AND c.at = 0) ${page}`,
    60,
  ],
  "IN for a page": [
    `SELECT i.id FROM issues i WHERE project IN (SELECT project FROM members WHERE person = 4) ${page}`,
    35,
  ],
  "IN within IN": [
    "SELECT count(*) FROM comments WHERE issue IN (SELECT id FROM issues WHERE author IN (SELECT id FROM users WHERE id = 3))",
    85,
  ],
  "a scalar subquery as a key": [
    `SELECT i.id FROM issues i WHERE project = (SELECT project FROM issues WHERE id = 12) ${page}`,
    12,
  ],
  "OR of two indexes": ["SELECT id FROM issues WHERE author = 3 OR assignee IN (4, 5) OR id = 3 ORDER BY id", 60],
  "OR for a page": [`SELECT i.id FROM issues i WHERE author = 3 OR assignee = 4 OR project = 3 ${page}`, 25],
  "an OR within a branch of an OR": [
    "SELECT id FROM issues WHERE (title <> '' AND (author = 3 OR assignee = 4)) OR id = 7 ORDER BY id",
    45,
  ],
  "an OR that restricts a table of a join in each branch": [
    `SELECT i.id FROM issues i, users u WHERE (u.id = i.author AND u.id = 3 AND i.title LIKE 'i%')
    OR (u.id = i.author AND u.id = 4 AND i.title LIKE '%4') ORDER BY 1`,
    45,
  ],
  "an OR in a join with one row": [
    "SELECT i.id FROM users u JOIN issues i ON i.author = u.id OR i.assignee = u.id WHERE u.id = 4 ORDER BY 1",
    45,
  ],
  "an OR in a join with several rows": [
    "SELECT m.project, i.id FROM members m JOIN issues i ON m.person IN (i.author, i.assignee) WHERE m.person = 4 ORDER BY 1, 2",
    45,
  ],
  "an OR in a LEFT JOIN": [
    "SELECT i.id, u.name FROM issues i LEFT JOIN users u ON u.id = i.author OR u.id = i.assignee WHERE i.author = 4 ORDER BY 1, 2",
    70,
  ],
  "an OR in a subquery": [
    "SELECT (SELECT count(*) FROM issues i WHERE i.author = u.id OR i.assignee = u.id) FROM users u WHERE u.id = 4",
    45,
  ],
  "an optional filter": ["SELECT id FROM issues WHERE (3 IS NULL OR author = 3) ORDER BY id", 20],
  "an optional filter by COALESCE": ["SELECT id FROM issues WHERE author = coalesce(3, author) ORDER BY id", 20],
  "an optional filter on the padded side of a join": [
    "SELECT i.id FROM issues i LEFT JOIN users u ON u.id = i.author WHERE (3 IS NULL OR u.id = 3) ORDER BY 1",
    21,
  ],
  "an optional subquery": [`SELECT i.id FROM issues i WHERE (4 IS NULL OR ${isMember}) ${page}`, 35],
  "a condition that is always false": ["SELECT count(*) FROM issues WHERE 1 = 0 AND title <> ''", 0],
  "ANY for a page": [`SELECT i.id FROM issues i WHERE project = ANY('{1,2,3}') ${page}`, 30],
  "the next page": [
    "SELECT id FROM issues WHERE (modified, id) < (5000, 70) ORDER BY modified DESC, id DESC LIMIT 10",
    10,
  ],
  "the next page of a member": [
    `SELECT i.id FROM issues i WHERE ${isMember} AND (modified < 5000 OR modified = 5000 AND id > 70) ${page}`,
    30,
  ],
  "NULLS LAST": ["SELECT id FROM issues ORDER BY modified DESC NULLS LAST, id DESC LIMIT 10", 20],
  "IS NOT NULL in a descending order": [
    "SELECT id FROM issues WHERE modified IS NOT NULL ORDER BY modified DESC, id DESC LIMIT 10",
    10,
  ],
  "LEFT JOIN": [
    `SELECT i.id, u.name FROM issues i LEFT JOIN users u ON u.id = i.assignee WHERE project = 2 ${page}`,
    20,
  ],
  "a small table without a condition": ["SELECT i.title FROM pins p JOIN issues i ON p.issue = i.id ORDER BY 1", 10],
  "LATERAL with LIMIT": [
    `SELECT i.id FROM members m, LATERAL (SELECT * FROM issues i WHERE i.project = m.project ${page}) i WHERE person = 4 ORDER BY 1`,
    35,
  ],
  "a subquery with an inequality": [
    `SELECT i.id, (SELECT count(*) FROM comments c WHERE c.issue = i.id AND c.at < i.project) FROM issues i WHERE author = 3 ${page}`,
    55,
  ],
  "a join with a UNION": [
    `SELECT x.id FROM pins p JOIN (SELECT id, id AS issue FROM issues UNION ALL SELECT id, issue FROM comments) x USING (issue) ORDER BY 1`,
    25,
  ],
  "min and max": ["SELECT min(modified), max(modified), max(id) FROM issues", 4],
  "max for each row": [
    "SELECT project, (SELECT max(modified) FROM issues i WHERE i.project = m.project) FROM members m WHERE person = 4 ORDER BY 1",
    10,
  ],
  "counts under a filter": [
    "SELECT count(*), count(*) FILTER (WHERE assignee IS NULL) FROM issues WHERE project = 2 AND modified > 9000",
    12,
  ],
  Drizzle: [
    `select "i"."id", "cs"."data"::text, "a"."data"::text from "issues" "i" left join lateral (
      select coalesce(json_agg(json_build_array("cs"."id", "cs_a"."data") order by "cs"."at" desc, "cs"."id"), '[]'::json) as "data"
      from (select *, row_number() over (order by "cs"."at" desc) from "comments" "cs" where "cs"."issue" = "i"."id" order by "cs"."at" desc limit 2) "cs"
      left join lateral (select json_build_array("cs_a"."name") as "data"
        from (select * from "users" "cs_a" where "cs_a"."id" = "cs"."author" limit 1) "cs_a") "cs_a" on true) "cs" on true
    left join lateral (select json_build_array("a"."name") as "data" from (select * from "users" "a" where "a"."id" = "i"."author" limit 1) "a") "a" on true
    where "i"."project" = 2 ${page}`,
    65,
  ],
  "Drizzle with a list below a single row": [
    `select "c"."id", "i"."data"::text from "comments" "c" left join lateral (
      select json_build_array("i"."title", "ms"."data") as "data" from (select * from "issues" "i" where "i"."id" = "c"."issue" limit 1) "i"
      left join lateral (select coalesce(json_agg(json_build_array("ms"."person") order by "ms"."person"), '[]'::json) as "data"
        from "members" "ms" where "ms"."project" = "i"."project") "ms" on true) "i" on true where "c"."id" = 9 limit 1`,
    20,
  ],
  Kysely: [
    `select "id", (select coalesce(json_agg(agg), '[]') from (
      select "c"."id", (select to_json(obj) from (select "name" from "users" where "users"."id" = "c"."author") as obj) as "author"
      from "comments" as "c" where "c"."issue" = "i"."id" order by "c"."at", "c"."id" limit 2) as agg)::text
    from "issues" as "i" where ${isMember} ${page}`,
    70,
  ],
  Prisma: [
    `SELECT "t1"."id", "is"."data"::text FROM "users" AS "t1" LEFT JOIN LATERAL (SELECT COALESCE(JSONB_AGG("data"), '[]') AS "data" FROM (
      SELECT "t4"."data" FROM (SELECT JSONB_BUILD_OBJECT('id', "t3"."id", 'assignee', "a"."data") AS "data", "t3"."modified", "t3"."id"
        FROM (SELECT "t2".* FROM "issues" AS "t2" WHERE "t1"."id" = "t2"."author") AS "t3"
        LEFT JOIN LATERAL (SELECT JSONB_BUILD_OBJECT('name', "t6"."name") AS "data" FROM "users" AS "t6" WHERE "t3"."assignee" = "t6"."id" LIMIT 1) AS "a" ON true) AS "t4"
      WHERE 1=1 ORDER BY "t4"."modified" DESC, "t4"."id" LIMIT 2 OFFSET 0) AS "t5") AS "is" ON true ORDER BY "t1"."id" LIMIT 3 OFFSET 1`,
    20,
  ],
};
