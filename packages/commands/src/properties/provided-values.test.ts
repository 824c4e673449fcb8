/** `${provider:path:key}` in configurations. The expected values are those of Apache Kafka 4.3.1 for the same texts. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the settings have these, and not the program
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { StartError } from "../calling/start-error.ts";
import { resolveConfigProviders } from "./provided-values.ts";

const directory = realpathSync(mkdtempSync(join(tmpdir(), "samsa-values-")));
after(() => rmSync(directory, { recursive: true }));
const file = join(directory, "secrets.properties");
writeFileSync(file, "pw=geheim\nref=${env:SAMSA_TEST_PW}\nempty=\numl=\u00e4\nesc=a\\tb\nx\\:y=colon\n");
writeFileSync(join(directory, "token"), "tok\n");
mkdirSync(join(directory, "sub"));
writeFileSync(join(directory, "sub/deep"), "deep");
symlinkSync(join(directory, "token"), join(directory, "sub/link"));
process.env.SAMSA_TEST_PW = "se$&cret";
process.env.SAMSA_OTHER = "oth";
process.env.SAMSA_REF = "${env:SAMSA_TEST_PW}";

const kafka = "org.apache.kafka.common.config.provider";
const classes = {
  "config.providers": "env, file,dir",
  "config.providers.env.class": `${kafka}.EnvVarConfigProvider`,
  "config.providers.file.class": `${kafka}.FileConfigProvider`,
  "config.providers.dir.class": `${kafka}.DirectoryConfigProvider`,
};

async function provided(text: string, others: Record<string, string> = {}): Promise<string | undefined> {
  const settings = new Map(Object.entries({ ...classes, ...others, a: text }));
  return resolveConfigProviders(settings, (values) => values.get("a"));
}

/** For texts that are not replaced. */
async function assertKept(text: string, others: Record<string, string> = {}): Promise<void> {
  assert.equal(await provided(text, others), text);
}

test("EnvVarConfigProvider substitutes an environment variable, also inside a longer value", async () => {
  assert.equal(await provided("${env:SAMSA_TEST_PW}"), "se$&cret");
  assert.equal(await provided("${env::SAMSA_TEST_PW}"), "se$&cret");
  assert.equal(await provided("x$${env:SAMSA_OTHER}y${env:SAMSA_OTHER}z"), "x$othyothz");
  assert.equal(await provided("${foo} ${} ${env:SAMSA_OTHER}"), "${foo} ${} oth");
  assert.equal(await provided('Login required password="${env:SAMSA_OTHER}";'), 'Login required password="oth";');
  assert.equal(await provided("${env:SAMSA_REF}"), "${env:SAMSA_TEST_PW}", "what is put in is not looked into");
});

test("an unresolved config placeholder stays literal, with a warning if its config provider exists", async () => {
  for (const text of ["${other:PW}", "${env:PW", "${env:}", "${ env:SAMSA_TEST_PW}", "${env:toString}", "${env}"])
    await assertKept(text);
  await assertKept("${x:y ${env:SAMSA_TEST_PW}");
  const settings = new Map(Object.entries({ ...classes, a: "${env:SAMSA_NOTHING}", b: "${other:x}" }));
  assert.deepEqual(await resolveConfigProviders(settings, (_, warnings) => warnings), [
    "a: ${env:SAMSA_NOTHING} cannot be resolved and is used literally",
  ]);
  assert.equal(
    await resolveConfigProviders(new Map([["a", "${env:SAMSA_TEST_PW}"]]), (all) => all.get("a")),
    "${env:SAMSA_TEST_PW}",
  );
  await assertKept("${env:SAMSA_TEST_PW}", { "config.providers": "late" });
});

test("EnvVarConfigProvider's allowlist.pattern must match the whole variable name", async () => {
  const allowed = (pattern: string) =>
    provided("${env:SAMSA_OTHER}", { "config.providers.env.param.allowlist.pattern": pattern });
  assert.equal(await allowed("SAMSA_.*"), "oth");
  for (const pattern of ["^SAMSA_", "OTHER", ""]) assert.equal(await allowed(pattern), "${env:SAMSA_OTHER}");
  await assert.rejects(allowed("("), StartError);
});

test("FileConfigProvider substitutes a key of a properties file", async () => {
  const values = { pw: "geheim", ref: "${env:SAMSA_TEST_PW}", empty: "", uml: "\u00e4", esc: "a\tb", "x:y": "colon" };
  for (const [key, value] of Object.entries(values)) assert.equal(await provided(`\${file:${file}:${key}}`), value);
  for (const text of [`\${file:${file}:none}`, "${file:pw}", `\${file:${file}}`]) await assertKept(text);
  await assert.rejects(provided("${file:/nowhere/x:pw}"), /^StartError: a has \$\{file:\/nowhere\/x:pw\}: ENOENT/);
});

test("DirectoryConfigProvider substitutes the whole content of a file", async () => {
  assert.equal(await provided(`\${dir:${directory}:token}`), "tok\n");
  assert.equal(await provided(`\${dir:${directory}/sub:link}`), "tok\n");
  for (const rest of [
    `${directory}:none`,
    `${directory}:sub`,
    `${directory}:sub/deep`,
    `${directory}/sub:..`,
    "/nowhere:x",
    `${file}:x`,
  ])
    await assertKept(`\${dir:${rest}}`);
});

test("allowed.paths restricts the files that config providers read, after symbolic links are resolved", async () => {
  const files = (paths: string) => ({ "config.providers.file.param.allowed.paths": paths });
  const directories = (paths: string) => ({ "config.providers.dir.param.allowed.paths": paths });
  assert.equal(
    await provided(`\${file:${directory}/sub/../secrets.properties:pw}`, files(`${directory}/sub,${file}`)),
    "geheim",
  );
  await assertKept(`\${file:${file}:pw}`, files(`${directory}/sub`));
  await assertKept(`\${file:${directory}/sub/../secrets.properties:pw}`, files(`${directory}/sub`));
  await assertKept("${file:/nowhere/x:pw}", files(directory));
  await assertKept(`\${dir:${directory}:token}`, directories(`${directory}/sub`));
  assert.equal(await provided(`\${dir:${directory}/sub:deep}`, directories(`${directory}/sub`)), "deep");
  for (const paths of ["tmp", "/nowhere", `${directory}, ${file}`])
    await assert.rejects(provided("a", files(paths)), StartError);
});

test("an unsupported config provider class fails the start and is named in the error", async () => {
  await assert.rejects(provided("a", { "config.providers": "v", "config.providers.v.class": "com.example.Vault" }), {
    message: /^config\.providers\.v\.class=com\.example\.Vault is not supported: .*EnvVarConfigProvider/,
  });
});

test("a configuration error shows the config provider placeholder, not the resolved value", async () => {
  const settings = new Map(Object.entries({ ...classes, a: "${env:SAMSA_TEST_PW}" }));
  const refuse = (values: ReadonlyMap<string, string>) => {
    throw new StartError(`a=${values.get("a")} is not a number`);
  };
  await assert.rejects(resolveConfigProviders(settings, refuse), { message: "a=${env:SAMSA_TEST_PW} is not a number" });
  await assert.rejects(provided("${env:path:x}"), {
    message: "a has ${env:path:x}: EnvVarConfigProvider does not accept a path",
  });
});
