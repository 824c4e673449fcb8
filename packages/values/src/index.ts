/** One model of values: a value arrives equal, or the difference is reported. */
export * from "./type.ts";
