/**
 * The main script of the single executable. Native modules, worker threads and servers need real files, so the first
 * run unpacks the installed package into the user's cache folder.
 */
const fs = require("node:fs");
const { createRequire } = require("node:module");
const { homedir } = require("node:os");
const { dirname, join, resolve } = require("node:path");
const { getAsset, getAssetKeys } = require("node:sea");

/** The folder appears at once and complete, also if several processes start together. @param {string} folder */
function unpack(folder) {
  fs.mkdirSync(dirname(folder), { recursive: true });
  const staged = fs.mkdtempSync(`${folder}-`);
  try {
    for (const name of getAssetKeys()) {
      fs.mkdirSync(dirname(join(staged, name)), { recursive: true });
      fs.writeFileSync(join(staged, name), Buffer.from(getAsset(name)));
    }
    fs.renameSync(staged, folder);
  } catch (error) {
    fs.rmSync(staged, { recursive: true, force: true });
    if (!fs.existsSync(folder)) throw error;
  }
}

function unpackedFolder() {
  try {
    const cache = process.env.XDG_CACHE_HOME || process.env.LOCALAPPDATA || join(homedir(), ".cache");
    const folder = resolve(cache, "samsa", getAsset("build-id", "utf8"));
    if (!fs.existsSync(folder)) unpack(folder);
    return fs.realpathSync(folder);
  } catch (error) {
    const { message } = /** @type {Error} */ (error);
    console.error(`samsa: its files cannot be unpacked (${message}). Set XDG_CACHE_HOME to a writable folder.`);
    process.exit(1);
  }
}

const dist = join(unpackedFolder(), "node_modules/samsa/dist");
const [command, server] = [join(dist, "samsa"), join(dist, "server.js")];
// Samsa starts its child processes like Node: with a script as the first argument.
if ([command, server].includes(process.argv[2] ?? "")) process.argv.splice(1, 1);
else process.argv[1] = command;
createRequire(command)(process.argv[1] === server ? "./server.cjs" : "./samsa.cjs");
