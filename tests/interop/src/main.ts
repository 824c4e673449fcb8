/**
 * `npm run interop`: other languages' clients and Apache Kafka itself. Installs what it needs, then runs the suites.
 *   npm run interop                      the core of them, on Samsa: what must hold before a change lands
 *   npm run interop -- all               everything; broker tests run on Apache Kafka too, to check the tests
 *   npm run interop -- client-matrix     one suite
 *   SAMSA_INTEROP_BROKER=samsa npm run interop -- all     on one of the brokers only: samsa or apache-kafka
 *   npm run soak                         the long campaigns
 */
import { runSuites } from "./suite-steps.ts";
import { suites } from "./suites.ts";

const isSoak = process.argv[2] === "--soak";
const names = process.argv.slice(isSoak ? 3 : 2);
if (isSoak && (names.length === 0 || names[0] === "all")) await runSuites("npm run soak", suites, ["soak"]);
else await runSuites("npm run interop", suites, names.length > 0 ? names : ["core"]);
