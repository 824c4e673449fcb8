/** What the functions take. Written by tools/call-shapes from their declarations. */
import type { FunctionShape } from "@samsa/client/internals";

export const functions: Readonly<Record<"startNode", FunctionShape>> = {
  "startNode": {"caller":"startNode","parameters":[{"name":"options","shape":{"fields":{"port?":"number","topics?":{"values":"number"},"registry?":"flag","connect?":"flag","sql?":"flag","pg?":"flag","tables?":"flag","web?":"flag","console?":"flag","consolePort?":"number","metricsPort?":"number","properties?":{"values":"text"},"directory?":"text","users?":{"values":"text"},"tls?":"flag","logger?":"object"}},"isOptional":true}],"isPromise":true},
};
