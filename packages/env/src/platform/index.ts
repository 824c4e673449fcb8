/** What differs between operating systems and runtimes, outside of the seams. */
export { withIpv6Loopback } from "./ipv6-loopback.ts";
export { loadMallocTrim } from "./malloc-trim.ts";
export { fileUrlOfFolder, folderOfFileUrl, portablePath, shellQuote } from "./paths.ts";
export { hasParentExited, isWindows, requestCleanExit } from "./processes.ts";
export { retryWhileInUse } from "./sharing-violations.ts";
