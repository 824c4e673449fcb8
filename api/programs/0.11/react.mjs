// A component is rendered on a server with initial rows. In a page it follows a write, and then another input.
import { once } from "node:events";
import { createServer } from "node:http";
import postgres from "postgres";
import { createElement, useEffect } from "react";
import { createRoot } from "react-dom/client";
import { renderToString } from "react-dom/server";
import { connectLive, connectSql, createLiveHandler } from "samsa/live";
import { useLiveQuery } from "samsa/react";

const pg = postgres(process.env.PG_URL, { max: 1, onnotice() {} });
await pg`CREATE TABLE issues (id int PRIMARY KEY, team int, title text) WITH (STORED = true)`;
await pg`INSERT INTO issues VALUES (1, 1, 'roof'), (2, 2, 'boat')`;

const db = connectSql({ url: process.env.SQL_URL });
const live = createLiveHandler({
  authenticate: () => "ann",
  queries: { issues: (_user, team) => db.live`SELECT title FROM issues WHERE team = ${team} ORDER BY id` },
});
const server = createServer(live.node).listen(0, "127.0.0.1");
await once(server, "listening");
const app = connectLive({ url: `http://127.0.0.1:${server.address().port}/` });
const initialRows = await live.queries.issues("ann", 1).read({ fresh: true });

const shown = [];
let onShown = () => {};
function useIssues(team) {
  const { rows, status } = useLiveQuery(team === undefined ? null : app.query("issues", team), { initialRows });
  return `${status} ${rows.map(({ title }) => title)}`;
}
function Page({ team }) {
  const text = useIssues(team);
  useEffect(() => {
    shown.push(text);
    onShown();
  }, [text]);
  return null;
}
const until = (text) =>
  new Promise((resolve) => {
    onShown = () => shown.at(-1) === text && resolve();
    onShown();
  });
const html = renderToString(createElement(() => useIssues(1)));

// React needs only this much of a browser for a component without elements.
globalThis.window = { HTMLIFrameElement: class {} };
const document = { nodeType: 9, addEventListener() {}, defaultView: window };
const root = createRoot({ nodeType: 1, nodeName: "DIV", tagName: "DIV", ownerDocument: document, addEventListener() {} });
root.render(createElement(Page, { team: 1 }));
await until("live roof");
await pg`INSERT INTO issues VALUES (3, 1, 'door')`;
await until("live roof,door");
root.render(createElement(Page, { team: 2 }));
await until("live boat");
root.render(createElement(Page, {}));
await until("loading ");
root.unmount();
live.close();
server.close();
await pg.end();
console.log(JSON.stringify({ html, shown }));
