/** Each test process loads this first, because fast-check would draw a new seed for each property. */
import * as fc from "fast-check";
import { testSeed } from "../../packages/env/src/testing/seeds.ts";

fc.configureGlobal({ seed: testSeed });
// The servers that a node starts inherit its options.
process.execArgv = process.execArgv.filter((option) => !option.includes(import.meta.url));
