/** `POST /ksql`: runs statements in order and returns a result for each. SELECT and PRINT have their own endpoints. */
import { createRealWorld, silentLogger } from "@samsa/env";
import { type Entity, isQueryStatement, parseStatementsInSlices } from "@samsa/sql";
import type { FastifyInstance } from "fastify";
import type { SqlCallerContext, SqlServerContext } from "../context.ts";
import { jsonMediaType, ksqlMediaType, negotiateMediaType } from "../media-types.ts";
import { type JsonBody, requireStringField } from "../request-body.ts";
import { RequestRefused } from "../request-refused.ts";
import { resolvesWithin } from "../resolves-within.ts";

/** The detail code of a 400 for a statement that belongs to the query endpoint. */
const queryEndpoint = 2;
/** The detail code of a 503 if an earlier statement has not been executed in time. */
const notCaughtUp = 1;
const { clock } = createRealWorld({ logger: silentLogger });

export function serveKsql(server: FastifyInstance, { callerOf, auditOf, limits }: SqlServerContext): void {
  server.post<{ Body: JsonBody }>("/ksql", async (request, reply) => {
    const mediaType = negotiateMediaType(request, [ksqlMediaType, jsonMediaType]);
    const { body } = request;
    const { engine, outcomes, sessions } = callerOf(request);
    const text = requireStringField(body, "ksql");
    using used = await sessions.use(body);
    if (await isQuery(text))
      throw new RequestRefused(400, "Send SELECT and PRINT to /query-stream or /query, not to /ksql.", queryEndpoint);
    await awaitEarlierStatement(body, engine, limits);
    const entities = await engine.execute(text, used.session, auditOf(request));
    used.succeed();
    for (const entity of entities) keep(entity, outcomes);
    // Sent as a buffer, because fastify would add a charset to the content type of a string, which ksqlDB's responses
    // do not have.
    return reply.header("content-type", mediaType).send(Buffer.from(JSON.stringify(entities)));
  });

  function keep(entity: Entity, outcomes: SqlCallerContext["outcomes"]): void {
    if (entity["@type"] !== "currentStatus" || entity.commandSequenceNumber < 0) return;
    outcomes.delete(entity.commandId);
    outcomes.set(entity.commandId, entity.commandStatus);
  }
}

export async function awaitEarlierStatement(
  { commandSequenceNumber }: JsonBody,
  engine: SqlCallerContext["engine"],
  limits: SqlServerContext["limits"],
): Promise<void> {
  if (typeof commandSequenceNumber !== "number") return;
  if (!(await resolvesWithin(limits.catchUpMs, engine.caughtUp(commandSequenceNumber))))
    throw new RequestRefused(503, `Statement ${commandSequenceNumber} has not been executed yet.`, notCaughtUp);
}

/** Returns false for a text that cannot be parsed: the engine reports the error. */
async function isQuery(text: string): Promise<boolean> {
  try {
    return (await parseStatementsInSlices(text, clock)).some(isQueryStatement);
  } catch {
    return false;
  }
}
