/** The procedures of the operations pages, with real processes. Each file has the drills of one page. */
import "./backups.ts";
import "./clusters.ts";
import "./diskless.ts";
import "./tiered-storage.ts";
import "./standby.ts";
