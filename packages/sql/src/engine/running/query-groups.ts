/** The entry point `@samsa/sql/query-groups`: lists the queries' groups and topics without loading the engine. */
export { fetchSqlQueries } from "@samsa/streams/admin";
