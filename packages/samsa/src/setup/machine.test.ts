/** The programs that `samsa setup` runs on a machine with systemd. Here they are only recorded. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { pathsBelow, systemdMachine } from "./machine.ts";

function recordPrograms(failing: string) {
  const lines: string[] = [];
  const machine = systemdMachine(pathsBelow("/m"), async (program, ...args) => {
    lines.push([program, ...args].join(" ").replaceAll("\\", "/"));
    if (program === failing) throw new Error("It has failed.");
  });
  return { machine, lines };
}

test("the service gets its user and its files, but neither the CA's key nor a login of others", async () => {
  const { machine, lines } = recordPrograms("id");
  await machine.addServiceUser();
  await machine.startNode(false);
  assert.deepEqual(
    lines.map((line) => line.split(" ")[0]),
    ["id", "useradd", "runuser", "chown", "systemctl", "systemctl"],
  );
  assert.doesNotMatch(lines[3] ?? "", /ca\.key|client\.properties|admin\.pem|etc\/samsa(?: |$)/);
  assert.equal(lines[5], "systemctl enable --now samsa.service samsa-backup.timer samsa-certificates.timer");
});

test("an installation that the service cannot run is refused with the remedy", async () => {
  const { machine, lines } = recordPrograms("runuser");
  await assert.rejects(machine.addServiceUser(), /npm install --global/);
  assert(!lines.some((line) => line.startsWith("useradd")));
});
