/** The model of problems. It has no dependencies, so that connectors, queries and tables can use it. */
export * from "./catalogue.ts";
export * from "./late-start.ts";
export * from "./problem.ts";
export * from "./problem-source.ts";
export * from "./sql-status.ts";
