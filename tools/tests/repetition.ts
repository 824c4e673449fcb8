/**
 * Decides from the output of Node's test runner whether a failed step may run once more.
 *
 * Invariant: an unknown failure is final. So is a wait for records or a state, and a server that exits at its restart,
 * because these can mean lost data.
 */

const takenPort = /EADDRINUSE|[Aa]ddress already in use|[Pp]ort (\d+ )?is in use/;
/** A test's own timeout, and that of a program. */
const timeout = /^\s*('test timed out after \d+ms|Error: no end after \d+ ms)/m;
const wait = /^.*: not within \d+ ms/m;
/** Tests also wait for output that is a result. */
const waitForStart = /it said .*\b(ready|started|listens|Waiting for connections|The console is at)\b/i;
/** The runner reports a file that has crashed without its error, which is in the log. */
const crash = /^\s*'test failed'$/m;

export function isRepeatable(output: string): boolean {
  if (/AssertionError|ERR_ASSERTION/.test(output)) return false;
  const [log = "", list = ""] = output.split("✖ failing tests:");
  const failures = list.split(/^✖ .*$/m).slice(1);
  const causes = failures.map((failure) => (crash.test(failure) ? log : failure));
  return causes.length > 0 && causes.every(isRepeatableCause);
}

function isRepeatableCause(cause: string): boolean {
  // The error of a wait includes a server's log, which can warn about a port.
  const [awaited] = wait.exec(cause) ?? [];
  return awaited === undefined ? takenPort.test(cause) || timeout.test(cause) : waitForStart.test(awaited);
}
