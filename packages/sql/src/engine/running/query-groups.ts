/** The groups of the queries with their topics, for programs that do not load the engine. */
export { fetchSqlQueries } from "@samsa/streams/admin";
