/** The procedures of the operations pages, with real processes. Each file has the drills of one page. */
import "./backups.ts";
import "./balancer.ts";
import "./clusters.ts";
import "./connect-workers.ts";
import "./diskless.ts";
import "./health.ts";
import "./mirroring.ts";
import "./security.ts";
import "./tiered-storage.ts";
import "./standby.ts";
