// A page follows a join and a subquery over stored tables. Its queries change together, and it waits for its own writes.
import { once } from "node:events";
import { createServer } from "node:http";
import postgres from "postgres";
import { connectLive, connectSql, createLiveHandler, sql } from "samsa/live";

const pg = postgres(process.env.PG_URL, { max: 1, onnotice() {} });
await pg`CREATE TABLE members (person text, team int, PRIMARY KEY (person, team)) WITH (STORED = true)`;
await pg`CREATE TABLE issues (id int PRIMARY KEY, team int, title text) WITH (STORED = true)`;
await pg`CREATE TABLE comments (id int PRIMARY KEY, issue int, body text) WITH (STORED = true)`;
await pg`CREATE INDEX ON issues (team, id DESC)`;
await pg`CREATE INDEX ON comments (issue)`;
await pg`INSERT INTO members VALUES ('ann', 1), ('bo', 2)`;
await pg`INSERT INTO issues VALUES (1, 1, 'roof'), (2, 2, 'boat')`;
await pg`INSERT INTO comments VALUES (1, 1, 'soon')`;

const db = connectSql({ url: process.env.SQL_URL });
const issuesOf = (user) => sql`issues i JOIN members m ON m.team = i.team AND m.person = ${user}`;
const live = createLiveHandler({
  authenticate: (request) => request.headers.get("authorization"),
  queries: {
    issues: (user) => db.live`
      SELECT i.title, (SELECT json_agg(c.body ORDER BY c.id) FROM comments c WHERE c.issue = i.id) AS comments
      FROM ${issuesOf(user)} ORDER BY i.id DESC LIMIT ${10}`,
    count: (user) => db.live`SELECT count(*)::int AS n FROM ${issuesOf(user)}`,
  },
});
const server = createServer(live.node).listen(0, "127.0.0.1");
await once(server, "listening");
const url = `http://127.0.0.1:${server.address().port}/`;
const app = connectLive({ url, headers: () => ({ authorization: "ann" }), together: true });

const [issues, count] = [app.query("issues"), app.query("count")];
const [states, disagreements] = [[], []];
function compare() {
  const [list, counted] = [issues.getSnapshot(), count.getSnapshot()];
  if (states.length > 0 && list.rows.length !== counted.rows[0].n) disagreements.push([list, counted]);
}
const unsubscribes = [issues.subscribe(compare), count.subscribe(compare)];
async function note() {
  await app.caughtUp();
  states.push(issues.getSnapshot().rows);
}
await note();
await pg.begin(async (transaction) => {
  await transaction`INSERT INTO members VALUES ('ann', 2)`;
  await transaction`INSERT INTO comments VALUES (2, 1, 'done')`;
});
await note();
await pg`DELETE FROM members WHERE person = 'ann' AND team = 1`;
await note();
const { status } = issues.getSnapshot();
for (const unsubscribe of unsubscribes) unsubscribe();
live.close();
server.close();
await pg.end();
console.log(JSON.stringify({ states, status, disagreements }));
