/** Starts a node with all its servers, and runs commands against it. */
import { fileURLToPath } from "node:url";
import { run, start, withoutPasswords } from "./programs.mjs";

/** What `npx samsa` runs. */
const program = fileURLToPath(new URL("bin/samsa.js", import.meta.resolve("samsa/package.json")));

/**
 * `options` are added to `samsa start --all`.
 * @param {AsyncDisposableStack} cleanups
 * @param {string} folder
 * @param {string[]} options
 */
export async function startSamsa(cleanups, folder, options) {
  const args = ["start", "--all", ...options];
  show(args);
  // Data and tables go to the directory that npm was called from, if this variable names one.
  const env = { ...process.env, INIT_CWD: folder };
  const readyLine = await start(cleanups, process.execPath, [program, ...args], {
    cwd: folder,
    env,
    ready: /Samsa is ready/,
    printed: (line) => / (WARN|ERROR) /.test(line) && console.error(line),
  });
  const addresses = Object.fromEntries(
    Array.from(readyLine.matchAll(/(\w+)=(\S+)/g), ([, name, value]) => [name, value]),
  );
  const brokers = addresses.PLAINTEXT;
  return {
    addresses,
    /** @param {string[]} words */
    async samsa(...words) {
      const command = brokers.endsWith(":9092") ? words : [...words, "--bootstrap-server", brokers];
      show(command);
      process.stdout.write(await run(process.execPath, [program, ...command], { cwd: folder, env }));
    },
  };
}

/** @param {string[]} words */
function show(words) {
  const quoted = words.map((word) => (/[\s*]/.test(word) ? `"${word}"` : word));
  console.log(`\n$ npx samsa ${withoutPasswords(quoted.join(" "))}`);
}
