/** The snapshots of a database source, verifications of its copies on the worker that has its task, and rewrites of sinks. */
import { ConnectError } from "@samsa/connect";
import { type ConnectRouteRegistration, okResponse } from "../call.ts";

export const serveCopies: ConnectRouteRegistration = (route) => {
  route("GET", "/connectors/:name/snapshots", async ({ worker, name }) =>
    okResponse(await worker.verifications.snapshotsOf(worker.connector(name))),
  );
  route("GET", "/connectors/:name/copies", async ({ worker, name }) =>
    okResponse(await worker.verifications.copiesOf(worker.connector(name))),
  );
  route("GET", "/connectors/:name/repairs", async ({ worker, name }) =>
    okResponse(await worker.verifications.repairsOf(worker.connector(name))),
  );
  route("GET", "/connectors/:name/outbox", async ({ worker, name }) =>
    okResponse(await worker.verifications.outboxOf(worker.connector(name))),
  );
  route("GET", "/connectors/:name/tables", async (call) =>
    okResponse(await call.worker.describeTables(call.name, call.query("topic"))),
  );
  route("POST", "/connectors/:name/verifications", async ({ worker, name, body, requireRead }) => {
    const { repair = false, tables = [] } = body;
    if (typeof repair !== "boolean" || !Array.isArray(tables) || tables.some((each) => typeof each !== "string"))
      throw new ConnectError(400, 'The body of a verification must have the form {"repair": false, "tables": []}');
    const connector = worker.connector(name);
    if (connector.target !== "STARTED")
      throw new ConnectError(400, `${name} does not run, so its copies cannot catch up: samsa connect resume ${name}`);
    worker.requireTask(name, 0);
    const request = { repairs: repair, tables, authorize: requireRead };
    return { status: 202, body: await worker.verifications.start(connector, request) };
  });
  route("GET", "/connectors/:name/verifications/:id", async (call) => {
    const { worker, name } = call;
    worker.requireTask(name, 0);
    const { report, topics } = worker.verifications.poll(name, call.param("id"));
    const shown = { ...report };
    // The results have the keys of rows.
    if (shown.results.length > 0) await call.requireRead(topics);
    return okResponse(shown);
  });
  // Only the leader changes offsets.
  route("POST", "/connectors/:name/rewrites", async ({ worker, name, body }) => {
    const { remove = false } = body;
    if (typeof remove !== "boolean")
      throw new ConnectError(400, 'The body of a rewrite must have the form {"remove": false}');
    await worker.group.requireLeader();
    return { status: 202, body: await worker.rewrites.start(worker.connector(name), { removes: remove }) };
  });
  route("GET", "/connectors/:name/rewrites/:id", async (call) => {
    await call.worker.group.requireLeader();
    return okResponse(call.worker.rewrites.poll(call.name, call.param("id")));
  });
};
