/**
 * `npm run browser`: web pages in a real browser, on Samsa, and some of them on Apache Kafka too.
 *   npm run browser                      every test file
 *   npm run browser -- safety topics     some of them
 *   npm run browser -- core              what must hold before a change lands, on Samsa
 */
import { runSuites } from "@samsa/interop-tests/suite-steps";
import { browserSuites } from "./suites.ts";

const names = process.argv.slice(2);
await runSuites("npm run browser", browserSuites, names.length > 0 ? names : ["all"]);
