/** The tables and reads of an issue tracker. All values follow from a row's id, so both servers get the same rows. */
import { hash } from "node:crypto";
import { psql, readFresh, type Servers } from "./servers.ts";

type NamedRow = { readonly id: number } & Readonly<Record<string, number | string>>;

export interface Read {
  readonly work: string;
  /** `:n` is a random number below `choices`. */
  readonly text: string;
  readonly choices: number;
  /** The limits for the ratio to PostgreSQL's CPU. */
  readonly needed: number;
  readonly aim: number;
  readonly extent: "some rows" | "whole tables";
}

const [users, projects, watchedProjects, issuesPerTicket] = [1000, 400, 50, 5];
const states = ["open", "closed", "draft", "done"];
const updatedShare = 1 / 4;
const recordsPerWait = 5000;

const mix = (n: number): number => Math.imul(n ^ (n >>> 7), 0x9e3779b1) >>> 4;

const definitions = [
  "CREATE TABLE users (id int PRIMARY KEY, name text, email text)",
  "CREATE TABLE watches (id int PRIMARY KEY, last_seen int)",
  "CREATE TABLE issues (id int PRIMARY KEY, project int, author int, state text, modified int, title text)",
  "CREATE TABLE comments (id int PRIMARY KEY, issue int, author int, body text)",
];
const indexes = "CREATE INDEX ON issues (project, modified DESC); CREATE INDEX ON comments (issue)";
const searchIndex = "CREATE INDEX ON issues USING gin (to_tsvector('english', title))";

export function readsOf(rows: number): { loaded: Read[]; updated: Read[]; search: Read } {
  const [lookup, range, scan] = [
    { needed: 1.5, aim: 1, choices: 1, extent: "some rows" },
    { needed: 3, aim: 1, choices: 1, extent: "some rows" },
    { needed: 4, aim: 1, choices: 1, extent: "whole tables" },
  ] as const;
  const scans: Read[] = [
    { ...scan, work: "a filtered scan", choices: users, text: "SELECT count(*) FROM issues WHERE author = :n" },
    {
      ...scan,
      work: "four groups",
      text: "SELECT state, count(*), max(modified) FROM issues GROUP BY state ORDER BY state",
    },
    {
      ...scan,
      work: "the largest ten of many groups",
      text: "SELECT issue, count(*) FROM comments GROUP BY issue ORDER BY 2 DESC, 1 LIMIT 10",
    },
  ];
  const loaded: Read[] = [
    { ...lookup, work: "a key", choices: rows, text: "SELECT id, title, state FROM issues WHERE id = :n" },
    {
      ...lookup,
      work: "a page of 50 rows with a join and a count",
      choices: projects,
      text: `SELECT i.id, i.title, u.name, (SELECT count(*) FROM comments c WHERE c.issue = i.id) AS comments
        FROM issues i JOIN users u ON u.id = i.author WHERE i.project = :n ORDER BY i.modified DESC LIMIT 50`,
    },
    {
      ...range,
      work: "a correlated range for each of 50 rows",
      text: `SELECT w.id, (SELECT count(*) FROM issues i WHERE i.project = w.id AND i.modified > w.last_seen) AS unread
        FROM watches w ORDER BY w.id`,
    },
    ...scans,
    {
      ...scan,
      work: "a join of whole tables",
      aim: 2,
      text: "SELECT i.state, count(*) FROM comments c JOIN issues i ON i.id = c.issue GROUP BY 1 ORDER BY 1",
    },
  ];
  const search: Read = {
    ...range,
    work: "a search with five matches",
    choices: Math.floor(rows / issuesPerTicket),
    text: `SELECT id, title FROM issues WHERE to_tsvector('english', title) @@ websearch_to_tsquery('english', :n)
      ORDER BY id`,
  };
  return { loaded, updated: scans.map((read) => ({ ...read, work: `${read.work} after updates` })), search };
}

/** The prime scatters the entries of the index. */
function issueOf(id: number, rows: number, version = 0): NamedRow {
  return {
    id,
    project: id % projects,
    author: mix(id) % users,
    state: states[(mix(id + 1) + version) % states.length] as string,
    modified: version * rows + ((id * 7919) % rows),
    title: `This is about the ticket ${Math.floor(id / issuesPerTicket)}`,
  };
}

function commentOf(id: number, rows: number, version = 0): NamedRow {
  return { id, issue: mix(id + 5) % rows, author: mix(id) % users, body: hash("md5", `${id} ${version}`) };
}

export async function loadTracker(servers: Servers, rows: number): Promise<void> {
  const { samsa, postgres } = servers;
  await psql(postgres, definitions.join("; "));
  await psql(samsa, definitions.map((each) => `${each} WITH (STORED = false)`).join("; "));
  const tables: Record<string, [count: number, rowOf: (id: number) => NamedRow]> = {
    users: [users, (id) => ({ id, name: `User ${id}`, email: `u${id}@example.org` })],
    // A project has about 20 unread issues on average.
    watches: [watchedProjects, (id) => ({ id, last_seen: rows - Math.round(0.8 * projects * id) })],
    issues: [rows, (id) => issueOf(id, rows)],
    comments: [rows, (id) => commentOf(id, rows)],
  };
  for (const [name, [count, rowOf]] of Object.entries(tables))
    await psql(postgres, `COPY ${name} FROM STDIN`, await produce(servers, name, count, rowOf));
  const names = Object.keys(tables);
  const storing = names.map((name) => `ALTER TABLE ${name} SET (STORED = true)`).join("; ");
  await Promise.all([
    readFresh(samsa, `SELECT 1 FROM ${names.join()} WHERE false`, `${storing}; ${indexes}`),
    psql(postgres, indexes).then(() => psql(postgres, "VACUUM ANALYZE")),
  ]);
}

export async function createSearchIndex({ samsa, postgres }: Servers): Promise<void> {
  await Promise.all([
    readFresh(samsa, "SELECT 1 FROM issues WHERE false", searchIndex),
    psql(postgres, searchIndex).then(() => psql(postgres, "VACUUM ANALYZE")),
  ]);
}

/** Changes scattered issues and comments. */
export async function updateTracker(servers: Servers, rows: number): Promise<void> {
  const { samsa, postgres } = servers;
  const tables = [
    ["issues", issueOf, "state = c.state, modified = c.modified"],
    ["comments", commentOf, "body = c.body"],
  ] as const;
  for (const [name, rowOf, assignments] of tables)
    await psql(
      postgres,
      `CREATE TEMPORARY TABLE c (LIKE ${name}); COPY c FROM STDIN; UPDATE ${name} t SET ${assignments} FROM c WHERE c.id = t.id`,
      await produce(servers, name, updatedShare * rows, (count) => rowOf((count * 15_485_863) % rows, rows, 1)),
    );
  await Promise.all([readFresh(samsa, "SELECT 1 FROM issues, comments WHERE false"), psql(postgres, "VACUUM ANALYZE")]);
}

/** Returns the rows in the format of COPY. */
export async function produce(
  { producer }: Servers,
  topic: string,
  count: number,
  rowOf: (at: number) => NamedRow,
): Promise<string> {
  let text = "";
  for (let first = 0; first < count; first += recordsPerWait) {
    const rows = Array.from({ length: Math.min(recordsPerWait, count - first) }, (_, at) => rowOf(first + at));
    await Promise.all(rows.map(({ id, ...value }) => producer.send(topic, { key: id, value })));
    text += rows.map((row) => `${Object.values(row).join("\t")}\n`).join("");
  }
  return text;
}
